export { defineHandler } from '../participant/define-handler.js';
