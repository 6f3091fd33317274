import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

const LIBRARY_FOLDERS = ['/usr/lib', '/usr/lib64', '/usr/local/lib', '/opt/homebrew/lib'];

/**
 * @param {{ forThreads?: boolean }} options `forThreads` selects the multi-threaded (MT) build of the library, which
 *   Node needs. macOS has only one build.
 * @returns {string | undefined} the path of libfaketime, which shifts the clock of a process that loads it
 */
export function findFaketime({ forThreads = true } = {}) {
  const ofLinux = forThreads ? 'libfaketimeMT.so.1' : 'libfaketime.so.1';
  const file = process.platform === 'darwin' ? 'libfaketime.1.dylib' : ofLinux;
  // Debian has a folder for each architecture.
  const ofDebian = (existsSync('/usr/lib') ? readdirSync('/usr/lib') : []).filter((name) =>
    name.includes('-linux-gnu'),
  );
  return [...ofDebian.map((name) => join('/usr/lib', name)), ...LIBRARY_FOLDERS]
    .flatMap((folder) => [join(folder, 'faketime', file), join(folder, file)])
    .find((path) => existsSync(path));
}
