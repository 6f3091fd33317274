// Writes the code cache while the image is built, because a container cannot: its files are read-only.
// Without a configuration, a program loads its modules and ends. That is most of what a start compiles.
import { spawnSync } from 'node:child_process';
import { readFileSync, symlinkSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

import { cachePathOf } from './code-cache.mjs';
import { listFiles, root } from '../shared/folders.mjs';

const TIMEOUT_MS = 60_000;

const saveAtExit = `
  import { saveCodeCache } from ${JSON.stringify(new URL('code-cache.mjs', import.meta.url))};
  process.on('exit', saveCodeCache);`;

const entries = listFiles('dist/bundle/services', 'main.js').map((path) => join(root, path));
const nameOf = (entry) => `${basename(dirname(entry))}/main`;

// The other programs are small, or run once.
for (const entry of entries.filter((one) => ['monolith/main', 'store/main'].includes(nameOf(one)))) {
  const args = ['--import', `data:text/javascript,${encodeURIComponent(saveAtExit)}`, entry];
  spawnSync(process.execPath, args, { stdio: 'ignore', timeout: TIMEOUT_MS });
}
// The services that run on Nest share one script, and load almost the same modules. A cache for each would add 27 MB.
for (const entry of entries)
  if (nameOf(entry) !== 'monolith/main' && readFileSync(entry, 'utf8').includes('shared/services'))
    symlinkSync(cachePathOf('monolith/main'), cachePathOf(nameOf(entry)));
