export { CachePerDatabase } from './cache-per-database.js';
