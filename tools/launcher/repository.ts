import { resolve } from 'node:path';

/** Root folder of the clone, relative to dist/tools/launcher/repository.js. */
export const repositoryRoot = resolve(import.meta.dirname, '../../..');

/** Helm chart with the values of the shop, and an overlay for each stage. */
export const chartFolder = resolve(repositoryRoot, 'charts/tristate');
