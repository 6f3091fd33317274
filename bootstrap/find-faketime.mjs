import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

const LIBRARY_FOLDERS = ['/usr/lib', '/usr/lib64', '/usr/local/lib', '/opt/homebrew/lib'];
/** Node has several threads, which the variant MT supports. macOS has one variant. */
const FILE = process.platform === 'darwin' ? 'libfaketime.1.dylib' : 'libfaketimeMT.so.1';

/** @returns {string | undefined} the path of libfaketime, which shifts the clock of a process that loads it */
export function findFaketime() {
  // Debian has a folder for each architecture.
  const ofDebian = (existsSync('/usr/lib') ? readdirSync('/usr/lib') : []).filter((name) =>
    name.includes('-linux-gnu'),
  );
  return [...ofDebian.map((name) => join('/usr/lib', name)), ...LIBRARY_FOLDERS]
    .flatMap((folder) => [join(folder, 'faketime', FILE), join(folder, FILE)])
    .find((path) => existsSync(path));
}
