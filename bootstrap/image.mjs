// Puts what the container image needs of a build into one folder: the bundles, and the files that they look for.
import { cpSync, existsSync, mkdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { root } from './folders.mjs';
import { listImageFiles } from './image-files.mjs';

const target = join(root, 'dist/image');
rmSync(target, { recursive: true, force: true });
for (const file of listImageFiles()) {
  mkdirSync(dirname(join(target, file)), { recursive: true });
  cpSync(join(root, file), join(target, file));
}
// Optional packages, but small: the labs of I/O models call the system through them.
for (const name of ['koffi', '@koromix']) {
  const folder = join('node_modules', name);
  if (existsSync(join(root, folder))) cpSync(join(root, folder), join(target, folder), { recursive: true });
}
