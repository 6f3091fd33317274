// Not imported, for the reason in code-cache.mjs.
const { existsSync, readFileSync, readdirSync } = process.getBuiltinModule('node:fs');
const { dirname, join, resolve } = process.getBuiltinModule('node:path');
const { fileURLToPath } = process.getBuiltinModule('node:url');

export const root = resolve(dirname(fileURLToPath(import.meta.url)), '../..');

/** False in the npm package and in the container image, which are built already and have no sources. */
export const isCheckout = existsSync(join(root, 'tsconfig.json'));

/** @returns {string} the version of this package */
export const readVersion = () => JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).version;

/** Every file of ours under a folder of the repository whose name ends so, sorted, as paths relative to the root. */
export function listFiles(folder, ending) {
  const absolute = join(root, folder);
  if (!existsSync(absolute)) return [];
  const found = [];
  for (const entry of readdirSync(absolute, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    // The chart's tests install tools of their own beside them.
    if (entry.name === 'node_modules') continue;
    // The lock file of Emacs is a link that leads nowhere.
    if (entry.name.startsWith('.#')) continue;
    if (entry.isDirectory()) found.push(...listFiles(path, ending));
    else if (entry.name.endsWith(ending)) found.push(path);
  }
  return found.sort();
}

/** @param {string} folder @returns {string[]} the folder, even if it is missing, and the folders in which `listFiles` looks */
export function listFolders(folder) {
  const absolute = join(root, folder);
  const entries = existsSync(absolute) ? readdirSync(absolute, { withFileTypes: true }) : [];
  const inner = entries.filter((entry) => entry.isDirectory() && entry.name !== 'node_modules');
  return [folder, ...inner.flatMap(({ name }) => listFolders(join(folder, name)))];
}

/** Folders with TypeScript sources, as in tsconfig.json and tsconfig.test.json. */
export const SOURCE_FOLDERS = ['generated', 'packages', 'services', 'tools', 'examples', 'bench', 'tests'];

export const listSources = () => SOURCE_FOLDERS.flatMap((folder) => listFiles(folder, '.ts'));

export function hashFiles(paths, extra = '') {
  const hash = process.getBuiltinModule('node:crypto').createHash('sha256').update(extra);
  for (const path of paths) {
    hash.update(`\0${path}\0`).update(readFileSync(join(root, path)));
  }
  return hash.digest('hex');
}

/** What a stamp file says, or nothing. A stamp holds the hash of what its folder was made from. */
export function readStamp(path) {
  const absolute = join(root, path);
  return existsSync(absolute) ? readFileSync(absolute, 'utf8') : '';
}
