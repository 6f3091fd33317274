import { existsSync } from 'node:fs';
import { resolve } from 'node:path';

/** Root folder of the clone, relative to dist/tools/launcher/repository.js. */
export const repositoryRoot = resolve(import.meta.dirname, '../../..');

/** Helm chart with the values of the shop, and an overlay for each stage. */
export const chartFolder = resolve(repositoryRoot, 'charts/tristate');

/** Returns `path`, unless it names a shipped file, such as an example, that only the clone or the installed package has. */
export function orShippedFile(path: string): string {
  const shipped = resolve(repositoryRoot, path);
  const isShipped = /^(\.\/)?(examples|experiments|charts)\//.test(path) && existsSync(shipped);
  return isShipped && !existsSync(path) ? shipped : path;
}
