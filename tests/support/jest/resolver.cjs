// Plain JavaScript, like the runner beside it. Jest loads a resolver with `require`.
const { existsSync } = process.getBuiltinModule('node:fs');
const path = process.getBuiltinModule('node:path');

const root = path.join(__dirname, '../../..');
const build = path.join(root, 'dist', path.sep);

/**
 * Leads each import to its TypeScript source: `./order.js`, and the aliases that package.json maps to dist/. A module
 * that looks for a worker's file with `createRequire(import.meta.url)` asks from dist/, and gets the built file.
 */
module.exports = (specifier, options) => {
  const { basedir, defaultResolver } = options;
  // Jest looks for its own reporters and set-up from the root, and loads them without the transform.
  if (basedir === root || basedir.startsWith(build) || basedir.includes('node_modules'))
    return defaultResolver(specifier, options);
  const beside = specifier.startsWith('.') && findSource(path.join(basedir, specifier));
  if (beside) return beside;
  const file = defaultResolver(specifier, options);
  return (file.startsWith(build) && findSource(path.join(root, file.slice(build.length)))) || file;
};

/** @param {string} file */
function findSource(file) {
  const source = file.replace(/\.js$/, '.ts');
  return existsSync(source) && source !== file ? source : undefined;
}
