import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Command } from 'commander';
import { newProgress, type Progress } from '#bootstrap/progress.mjs';
import { jsonOption, wholeNumber } from '#cli/options.js';
import { Failure } from '#client/failure.js';
import { waitFor } from '#client/wait-for.js';
import { repositoryRoot } from '#launcher/repository.js';
import { findLiveRun } from '#launcher/run-record.js';
import { findStateFolder } from '#launcher/state-folder.js';
import { buildFormerRelease } from '../../tests/cluster/former-release.js';
import { describeMachine } from '../report/machine.js';
import { saveAndPrint } from '../report/print-table.js';
import { startTable, type StartResult } from '../report/start-report.js';
import { BenchShop, stopWhenOrphaned } from '../shop/bench-shop.js';

/** The last release without a code cache. */
const release = '7acfcf37';
const startTimeoutMs = 180_000;

/** A build, and the state folder in which its shop starts again and again. */
interface Side {
  readonly name: 'former' | 'current';
  readonly root: string;
  readonly stateFolder: string;
}

export function addStartBench(program: Command): void {
  program
    .command('start')
    .description('time of `npm start` with existing data, beside the last release without a code cache')
    .option('--rounds <number>', 'measurements of each version', wholeNumber(1, 20), 5)
    .addOption(jsonOption())
    .action(async ({ rounds, json }: { readonly rounds: number; readonly json?: true }) => {
      const progress = newProgress({ stream: process.stderr });
      const folder = await progress.step(`build ${release}`, () =>
        Promise.resolve(buildFormerRelease(release)),
      );
      const result = await benchStart(folder, rounds, progress);
      saveAndPrint('start', result, startTable(result), json);
    });
}

/** The versions take turns at being first. The first start of each creates its data, and is not counted. */
async function benchStart(releaseRoot: string, rounds: number, progress: Progress): Promise<StartResult> {
  const machine = describeMachine({});
  const newFolder = (): string => mkdtempSync(join(tmpdir(), 'tristate-bench-'));
  const sides: Side[] = [
    { name: 'former', root: releaseRoot, stateFolder: newFolder() },
    { name: 'current', root: repositoryRoot, stateFolder: newFolder() },
  ];
  const watchers = sides.map(({ stateFolder }) => stopWhenOrphaned(stateFolder));
  const measured: StartResult['rounds'][number][] = [];
  try {
    for (let round = 0; round <= rounds; round++) {
      const seconds = { former: 0, current: 0 };
      const title = round === 0 ? 'new data' : `round ${round} of ${rounds}`;
      for (const side of round % 2 === 0 ? sides : sides.toReversed())
        seconds[side.name] = await progress.step(`${side.name}, ${title}`, () => measureStart(side));
      if (round > 0) measured.push(seconds);
    }
  } finally {
    for (const side of sides) {
      await down(side, '--delete-data');
      rmSync(side.stateFolder, { recursive: true, force: true });
    }
    for (const watcher of watchers) watcher.kill('SIGKILL');
  }
  return { machine, release, rounds: measured };
}

/** @returns the seconds from the call of `npm start` until the shop was ready */
async function measureStart(side: Side): Promise<number> {
  const args = ['start', '--', '--state', side.stateFolder, '--port', String(await BenchShop.findPort())];
  const beganAtMs = performance.now();
  const npm = spawn('npm', args, { cwd: side.root, stdio: ['ignore', 'ignore', 'inherit'] });
  const ended = once(npm, 'exit');
  const isReady = (): boolean => {
    const state = findStateFolder(side.stateFolder);
    return state !== undefined && findLiveRun(state)?.phase === 'ready';
  };
  await waitFor(() => isReady() || npm.exitCode !== null, { timeoutMs: startTimeoutMs, intervalMs: 100 });
  const seconds = (performance.now() - beganAtMs) / 1_000;
  if (!isReady()) throw new Failure('The shop did not start. `npm start` shows the cause.');
  await down(side);
  await ended;
  return seconds;
}

async function down({ root, stateFolder }: Side, ...options: string[]): Promise<void> {
  const args = [join(root, 'bootstrap/cli.mjs'), 'down', '--state', stateFolder, ...options];
  await promisify(execFile)(process.execPath, args);
}
