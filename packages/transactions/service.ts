export { participation } from './participation.js';
