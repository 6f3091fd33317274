import { existsSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

import { root } from './folders.mjs';

const importPattern = /(?:\bfrom|\bimport)\s*\(?\s*['"]([.#][^'"]+)['"]/g;

/** These files and all modules of the build that they import, directly or not, as sorted paths. */
export function withImports(entries) {
  const { imports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  // As in Node, the longest alias that matches applies.
  const aliases = Object.entries(imports)
    .map(([alias, target]) => [alias.slice(0, -1), target.slice(2, -1)])
    .sort(([one], [other]) => other.length - one.length);
  const fileOf = (importer, specifier) => {
    if (specifier.startsWith('.')) return posix.join(posix.dirname(importer), specifier);
    const [alias, target] = aliases.find(([name]) => specifier.startsWith(name)) ?? [specifier, specifier];
    return target + specifier.slice(alias.length);
  };
  const found = new Set();
  const waiting = [...entries];
  for (let path = waiting.pop(); path !== undefined; path = waiting.pop()) {
    if (found.has(path) || !existsSync(join(root, path))) continue;
    found.add(path);
    if (!/\.(m?js|tsx?)$/.test(path)) continue;
    for (const [, specifier] of readFileSync(join(root, path), 'utf8').matchAll(importPattern))
      waiting.push(fileOf(path, specifier));
  }
  return [...found].sort();
}
