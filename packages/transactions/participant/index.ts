export { defineHandler } from './define-handler.js';
