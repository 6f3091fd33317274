// Tells the shop's own programs from the programs that a user adds.
import { basename, dirname } from 'node:path';

import { listFiles } from '../shared/folders.mjs';
import { withImports } from './imports.mjs';

/** The folders of services/ that belong to the shop. */
export const BUILT_IN_PROGRAMS = [
  ...['order', 'inventory', 'account', 'monolith', 'search', 'coordinator'],
  ...['control-plane', 'database-failover', 'store', 'front-door', 'evolve', 'secrets'],
];

/** @returns {string[]} the main module of each program of services/ and examples/, in dist/ */
export const listMainModules = () =>
  ['dist/services', 'dist/examples']
    .flatMap((folder) => listFiles(folder, 'main.js'))
    .filter((path) => basename(path) === 'main.js');

/**
 * True for the programs whose packages are known to work in a bundle. Any other program may use a native addon, or a
 * package that reads its own files. Such a package cannot stay outside a bundle, where it would load a second Nest.
 * @param {string} main
 */
export const isBundled = (main) =>
  /^dist\/(tools|examples\/releases)\//.test(main) ||
  BUILT_IN_PROGRAMS.some((name) => main === `dist/services/${name}/main.js`);

/**
 * @param {string} main of a program that is not bundled
 * @returns {string[]} its modules, and the other files of its source folder, such as templates
 */
export function listOwnFiles(main) {
  const folder = dirname(main);
  const modules = listFiles(folder, '.js').filter((path) => !/\.(test|spec|e2e-spec)\.js$/.test(path));
  const data = listFiles(folder.replace(/^dist\//, ''), '');
  // Values and hidden files can contain secrets.
  const omitted = /\/\.|\/values[^/]*\.yaml$|(\.ts|\.md|~|#)$/;
  return [...withImports(modules), ...data.filter((path) => !omitted.test(path))];
}
