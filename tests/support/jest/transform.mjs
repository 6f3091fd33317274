// Hands Jest the build's output for each TypeScript source. Jest then selects, watches and measures the sources, and
// still runs the code that ships. @swc/jest is no faster, and the suites would need the build anyway, for the programs
// and workers that they start. They would then test the output of a second compiler, with its own rules for decorators.
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';

import { root } from '../../../bootstrap/shared/folders.mjs';

/** @param {string} source */
const outputOf = (source) => join(root, 'dist', relative(root, source)).replace(/\.ts$/, '.js');

/** Jest has no global `jest` in ES modules, and `jest.mock` would silently leave their imports unchanged. */
const globalJest = `globalThis.jest ??= { ...import.meta.jest, mock() { throw new Error(${JSON.stringify(
  "jest.mock cannot replace an ES module. Use Nest's overrideProvider, or jest.unstable_mockModule and `await import`.",
)}); } };`;

/** The additions share the first line with the code, so that the lines of the source map stay right. */
function readCode(source) {
  const filename = outputOf(source);
  const url = pathToFileURL(filename).href;
  const code = readFileSync(filename, 'utf8');
  // Modules find programs, workers and fixtures from their place in dist/.
  const location = `Object.assign(import.meta, ${JSON.stringify({ url, filename, dirname: dirname(filename) })});`;
  return [
    code.includes('import.meta') ? location : '',
    code.includes('jest.') ? globalJest : '',
    // For debuggers.
    code.replace(/(?<=\n\/\/# sourceMappingURL=).*\n$/, () => `${url}.map\n`),
  ].join('');
}

export default {
  getCacheKey: (text, source, { instrument }) =>
    createHash('sha1').update(`${source}${instrument}${text}`).update(readCode(source)).digest('hex'),
  process(text, source) {
    const map = JSON.parse(readFileSync(`${outputOf(source)}.map`, 'utf8'));
    return { code: readCode(source), map: { ...map, sources: [source], sourcesContent: [text] } };
  },
};
