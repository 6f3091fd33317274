import { hashFiles, listFiles } from '../shared/folders.mjs';
import { isBundled, listMainModules, listOwnFiles } from './programs.mjs';

/** @returns {string[]} the files of the container image that the console needs for its page, labs and load tests */
export const listConsoleFiles = () => [
  'dist/stage-plans.json',
  ...listFiles('dist/console', ''),
  'tools/console/page/recorded/comparisons.json',
  'tools/console/page/recorded/evolution.json',
  // The experiments that the console runs, the values that they are checked against, and the style of their reports.
  ...listFiles('experiments', '.yaml'),
  'charts/tristate/values.yaml',
  'charts/tristate/values.schema.json',
  ...listFiles('tools/rendering', '.css'),
  ...listFiles('examples/releases', '.yaml'),
  // The command line, which the console starts for its labs and load tests, and the processes that they start: 5 MB.
  ...listFiles('bootstrap', '.mjs'),
  ...listFiles('dist/bundle/cli', '.cjs'),
  ...['dist/bundle/cli', 'dist/packages', 'dist/tools', 'dist/generated']
    .flatMap((folder) => listFiles(folder, '.js'))
    .filter(
      (path) =>
        !/\.(test|spec|e2e-spec)\.js$/.test(path) &&
        !/^dist\/tools\/(console\/|labs\/[^/]+\/view\/|cli\/deploy|deploy\/(?!kube))/.test(path),
    ),
];

/** @returns {string[]} the files of a build that the container image needs: the bundles, and the files that they read */
export const listImageFiles = () => [
  'package.json',
  'LICENSE',
  'dist/openapi.json',
  ...listFiles('dist/bundle/services', ''),
  ...['packages', 'services', 'examples'].flatMap((folder) => listFiles(folder, '.sql')),
  ...listMainModules().flatMap((main) => (isBundled(main) ? [] : listOwnFiles(main))),
  ...listConsoleFiles(),
];

/** @returns {Record<string, string>} the hash of each file of the image, by its path. Works in a clone and in the image. */
export const hashImageFiles = () =>
  Object.fromEntries(listImageFiles().map((path) => [path, hashFiles([path])]));
