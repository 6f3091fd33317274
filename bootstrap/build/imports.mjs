import { existsSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';

import { root } from '../shared/folders.mjs';

/** Also finds the module of a worker thread, which its parent locates with `resolve` and an alias. */
const importPattern =
  /(?:\bfrom|\bimport|\.resolve(?=\(['"]#))\s*\(?\s*['"]((?:[.#]|tristate-shop\/)[^'"]+)['"]/g;

/** The imports of each module that this process has read. A build asks for the same modules dozens of times. */
const known = new Map();

/** These files and all modules of the build that they import, directly or not, as sorted paths. */
export function withImports(entries) {
  const { imports, exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const aliasesChangedAtMs = statSync(join(root, 'package.json')).ctimeMs;
  // As in Node, the longest alias that matches applies.
  const aliases = Object.entries(imports)
    .map(([alias, target]) => [alias.slice(0, -1), target.slice(2, -1)])
    .sort(([one], [other]) => other.length - one.length);
  const fileOf = (importer, specifier) => {
    if (specifier.startsWith('.')) return posix.join(posix.dirname(importer), specifier);
    // The package imports its own entry points by its name, as its users do.
    const entryPoint = exports[specifier.replace(/^tristate-shop/, '.')]?.default;
    if (entryPoint !== undefined) return posix.normalize(entryPoint);
    const [alias, target] = aliases.find(([name]) => specifier.startsWith(name)) ?? [specifier, specifier];
    return target + specifier.slice(alias.length);
  };
  const found = new Set();
  const waiting = [...entries];
  for (let path = waiting.pop(); path !== undefined; path = waiting.pop()) {
    const file = found.has(path) || !existsSync(join(root, path)) ? undefined : statSync(join(root, path));
    if (!file?.isFile()) continue;
    found.add(path);
    if (!/\.(m?js|tsx?)$/.test(path)) continue;
    const version = `${file.ctimeMs} ${file.size} ${aliasesChangedAtMs}`;
    if (known.get(path)?.version !== version) {
      const matches = [...readFileSync(join(root, path), 'utf8').matchAll(importPattern)];
      known.set(path, { version, imported: matches.map(([, specifier]) => fileOf(path, specifier)) });
    }
    waiting.push(...known.get(path).imported);
  }
  return [...found].sort();
}
