import { serversFolder } from '../shared/user-folders.mjs';

// Not imported, for the reason in code-cache.mjs.
const { accessSync, constants } = process.getBuiltinModule('node:fs');
const { delimiter, join } = process.getBuiltinModule('node:path');

/** Where systems keep servers without their being on every user's PATH. */
const SERVER_FOLDERS = ['/usr/sbin', '/usr/local/sbin', '/sbin', '/opt/homebrew/bin', '/usr/local/bin'];

// The user's own servers come first, because they may replace servers that are too old.
const searchPath = () => [
  join(serversFolder, 'bin'),
  ...(process.env.PATH ?? '').split(delimiter),
  ...SERVER_FOLDERS,
];

/** The absolute path of a program, or undefined. */
export function findProgram(name, folders = searchPath()) {
  return folders
    .filter((folder) => folder !== '')
    .map((folder) => join(folder, name))
    .find((path) => {
      try {
        accessSync(path, constants.X_OK);
        return true;
      } catch {
        return false;
      }
    });
}
