import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, renameSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import { root } from '#bootstrap/shared/folders.mjs';
import { waitUntil } from '../e2e/wait-until.js';
import { newTempFolder } from '../../support/run/temp-folder.js';

// Each call prints the file, and lasts until the next change.
const script = `
  import { once } from 'node:events';
  import { existsSync, readFileSync } from 'node:fs';
  import { watchSources } from './bootstrap/watch/watch-sources.mjs';
  const [folder, file] = process.argv.slice(1);
  const work = async (nextChange) => {
    console.log(existsSync(file) ? readFileSync(file, 'utf8') : 'missing');
    await once(nextChange, 'abort');
  };
  (await watchSources(work, { folder }))();`;

let child;

afterEach(async () => {
  if (child.kill()) await once(child, 'exit');
});

async function watch() {
  const folder = newTempFolder();
  const file = join(folder, 'services/added/adapters/migrations/0001.sql');
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, 'first');
  child = spawn(process.execPath, ['--input-type=module', '--eval', script, folder, file], { cwd: root });
  let output = '';
  child.stdout.on('data', (chunk) => (output += chunk));
  const expectSeen = async (text) => {
    const lastLine = () => output.trimEnd().split('\n').at(-1);
    await waitUntil(text, 60_000, () => lastLine() === text || undefined, lastLine);
    expect(lastLine()).toBe(text);
  };
  await expectSeen('first');
  return { folder, file, expectSeen };
}

it.each([
  ['a rename', (file) => `${file}~`],
  ['truncation', (file) => truncateSync(file)],
  ['a backup copy', (file) => copyFileSync(file, `${file}~`)],
  ['moving the file to its backup', (file) => renameSync(file, `${file}~`)],
  ['deleting the file', (file) => rmSync(file)],
])('the watcher delivers each save by %s, also during its work', async (_kind, prepare) => {
  const { file, expectSeen } = await watch();
  for (const text of ['second', 'third', 'fourth']) {
    const temporary = prepare(file);
    writeFileSync(temporary ?? file, text);
    if (temporary !== undefined) renameSync(temporary, file);
    await expectSeen(text);
  }
});

it('the watcher follows a folder that is moved away and back', async () => {
  const { folder, file, expectSeen } = await watch();
  const [inside, outside] = [join(folder, 'services/added'), join(newTempFolder(), 'added')];
  renameSync(inside, outside);
  await expectSeen('missing');
  renameSync(outside, inside);
  await expectSeen('first');
  writeFileSync(file, 'second');
  await expectSeen('second');
});

it('the watcher follows the folders that a switch of the git branch removes and creates', async () => {
  const { folder, file, expectSeen } = await watch();
  const git = (words) =>
    execFileSync('git', `-c user.name=test -c user.email=test@example.com ${words}`.split(' '), {
      cwd: folder,
    });
  writeFileSync(join(folder, 'services/main.ts'), '');
  for (const words of ['init -qb without', 'add services/main.ts', 'commit -qm without']) git(words);
  for (const words of ['switch -qc with', 'add .', 'commit -qm with', 'switch -q without']) git(words);
  await expectSeen('missing');
  git('switch -q with');
  await expectSeen('first');
  writeFileSync(file, 'second');
  await expectSeen('second');
});
