import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { root } from '#bootstrap/folders.mjs';
import { waitUntil } from '../e2e/wait-until.js';

// Each call prints the file, and lasts until the test sends a line.
const script = `
  import { once } from 'node:events';
  import { readFileSync } from 'node:fs';
  import { watchSources } from './bootstrap/watch-sources.mjs';
  const [folder, file] = process.argv.slice(1);
  const work = async () => {
    console.log(readFileSync(file, 'utf8'));
    await once(process.stdin, 'data');
  };
  (await watchSources(work, { folder }))();`;

it('the watcher delivers each save by a rename, also during its work', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'tristate-watch-'));
  const file = join(folder, 'services/main.ts');
  mkdirSync(join(folder, 'services'));
  writeFileSync(file, 'save 0');
  const child = spawn(process.execPath, ['--input-type=module', '--eval', script, folder, file], {
    cwd: root,
  });
  const ended = once(child, 'exit');
  let output = '';
  child.stdout.on('data', (chunk) => (output += chunk));
  try {
    for (const save of [0, 1, 2, 3]) {
      if (save > 0) {
        writeFileSync(`${file}~`, `save ${save}`);
        renameSync(`${file}~`, file);
        child.stdin.write('\n');
      }
      await waitUntil(`save ${save}`, 30_000, () => output.includes(`save ${save}\n`) || undefined);
    }
    expect(output).toBe('save 0\nsave 1\nsave 2\nsave 3\n');
  } finally {
    child.kill();
    await ended;
    rmSync(folder, { recursive: true });
  }
});
