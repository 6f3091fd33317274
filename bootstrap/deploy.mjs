// `npm run deploy`. Docker compiles the shop, so a change of the shop needs no build on this machine. That build would
// cost time, and replace the files of a `run watch` that has started this command.
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { requireNode } from './node-version.mjs';

requireNode();
const { hashFiles, isCheckout, readStamp, root } = await import('./folders.mjs');
const { withImports } = await import('./imports.mjs');
const { newProgress } = await import('./progress.mjs');
const { Failure, tell } = await import('./run-command.mjs');
const { setUp } = await import('./set-up.mjs');

const ENTRY = 'dist/tools/cli/deploy/main.js';
const STAMP = 'dist/.stamp-deploy';

/** @returns {string} a hash of this command's compiled modules, their sources, and the packages */
function hashCommand() {
  const modules = withImports([ENTRY]);
  const sources = modules.map((path) => path.replace(/^dist\/(.*)\.js$/, '$1.ts'));
  const paths = [...modules, ...sources, 'package-lock.json', 'node_modules/.package-lock.json'];
  return hashFiles(paths.filter((path) => existsSync(join(root, path))));
}

if (!isCheckout) tell(new Failure('The image is built from the sources: run this command in a clone.'));
if (readStamp(STAMP) !== hashCommand()) {
  await setUp(newProgress(), { buildsApart: true }).catch(tell);
  writeFileSync(join(root, STAMP), hashCommand());
}
const { main } = await import(`../${ENTRY}`);
await main(process.argv.slice(2)).catch(tell);
