// Puts what the container image needs of a build into one folder: the bundles, and the files that they look for.
import { chmodSync, cpSync, mkdirSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { root } from '../shared/folders.mjs';
import { listImageFiles } from './image-files.mjs';

process.umask(0o022);
const target = join(root, 'dist/image');
rmSync(target, { recursive: true, force: true });
for (const file of listImageFiles()) {
  mkdirSync(dirname(join(target, file)), { recursive: true });
  cpSync(join(root, file), join(target, file));
  // The image's user does not own the files, and a clone may have been made under umask 077.
  chmodSync(join(target, file), statSync(join(root, file)).mode & 0o100 ? 0o755 : 0o644);
}
