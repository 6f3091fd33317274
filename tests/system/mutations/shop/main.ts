import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { newProgress } from '#bootstrap/shared/progress.mjs';
import { copyRepository } from '../../../support/run/copy-repository.js';
import { makeOwnFolder } from '../../../support/run/own-folder.js';
import { knownBugs, type KnownBug } from './known-bugs.js';

/** Puts each known bug back into a copy of the repository, and runs the suite that must find it. Words choose bugs. */
export async function main(words: readonly string[]): Promise<void> {
  const chosen = knownBugs.filter(({ bug }) => words.every((word) => bug.includes(word)));
  makeOwnFolder();
  const copy = copyRepository(path.join(tmpdir(), 'repository'));
  const progress = newProgress();
  let found = 0;
  for (const known of chosen) {
    const isFound = await progress.step(known.bug, () => finds(copy, known));
    if (isFound) found += 1;
    else progress.line(`  ${known.suite} does not find it`);
  }
  progress.line(`${found} passed, ${chosen.length - found} failed`);
  if (found < chosen.length) process.exitCode = 1;
}

function finds(copy: string, { file, search, replacement, suite }: KnownBug): boolean {
  const source = path.join(copy, file);
  const text = readFileSync(source, 'utf8');
  writeFileSync(
    source,
    text.replace(search, () => replacement),
  );
  try {
    execFileSync(process.execPath, ['bootstrap/build.mjs'], { cwd: copy, stdio: 'ignore' });
    const jest = ['node_modules/jest/bin/jest.js', `${suite}.ts`];
    const { stderr } = spawnSync(process.execPath, jest, {
      cwd: copy,
      encoding: 'utf8',
      env: { ...process.env, TRISTATE_TESTS: 'all', NODE_OPTIONS: '--experimental-vm-modules --no-warnings' },
    });
    // A suite that does not load has found nothing.
    return /^Tests: +[1-9]\d* failed/m.test(stderr) && !stderr.includes('Test suite failed to run');
  } finally {
    writeFileSync(source, text);
  }
}
