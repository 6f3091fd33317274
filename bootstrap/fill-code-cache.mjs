// Writes the code cache while the image is built, because a container cannot: its files are read-only.
// Without a configuration, a program loads its modules and ends. That is most of what a start compiles.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { listFiles, root } from './folders.mjs';

const TIMEOUT_MS = 60_000;

const saveAtExit = `
  import { saveCodeCache } from ${JSON.stringify(new URL('code-cache.mjs', import.meta.url))};
  process.on('exit', saveCodeCache);`;

for (const entry of listFiles('dist/bundle/services', 'main.js').map((path) => join(root, path))) {
  // The other programs are small, or run once.
  if (!/shared\/services|"store\/main"/.test(readFileSync(entry, 'utf8'))) continue;
  const args = ['--import', `data:text/javascript,${encodeURIComponent(saveAtExit)}`, entry];
  spawnSync(process.execPath, args, { stdio: 'ignore', timeout: TIMEOUT_MS });
}
