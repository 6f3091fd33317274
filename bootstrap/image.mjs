// Puts what the container image needs of a build into one folder: the bundles, and the files that they look for.
import { cpSync, existsSync, mkdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { listFiles, root } from './folders.mjs';

const target = join(root, 'dist/image');
rmSync(target, { recursive: true, force: true });
const files = [
  'package.json',
  'LICENSE',
  'dist/openapi.json',
  'dist/stage-plans.json',
  ...listFiles('dist/console', ''),
  'tools/console/page/recorded/evolution.json',
  ...listFiles('dist/bundle/services', ''),
  ...listFiles('packages', '.sql'),
  ...listFiles('services', '.sql'),
  // The experiments that the console runs, the values that they are checked against, and the style of their reports.
  ...listFiles('experiments', '.yaml'),
  'charts/tristate/values.yaml',
  'charts/tristate/values.schema.json',
  ...listFiles('tools/pictures', '.css'),
  ...listFiles('examples', '.sql'),
  ...listFiles('examples/releases', '.yaml'),
  // The command line, which the console starts for its labs and load tests, and the processes that they start: 5 MB.
  ...listFiles('bootstrap', '.mjs'),
  ...listFiles('dist/bundle/cli', '.cjs'),
  ...['dist/bundle/cli', 'dist/packages', 'dist/tools', 'dist/generated']
    .flatMap((folder) => listFiles(folder, '.js'))
    .filter((path) => !path.endsWith('.test.js') && !path.startsWith('dist/tools/console/')),
];
for (const file of files) {
  mkdirSync(dirname(join(target, file)), { recursive: true });
  cpSync(join(root, file), join(target, file));
}
// Optional packages, but small: the labs of I/O models call the system through them.
for (const name of ['koffi', '@koromix']) {
  const folder = join('node_modules', name);
  if (existsSync(join(root, folder))) cpSync(join(root, folder), join(target, folder), { recursive: true });
}
