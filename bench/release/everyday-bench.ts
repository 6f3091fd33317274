import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { Progress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import { repositoryRoot } from '#launcher/repository.js';
import { median } from '#load/median.js';
import { measureCpu, memoryOf } from '../idle/idle-bench.js';
import { ShopFolder, type StartedShop } from '../idle/started-shop.js';
import { describeMachine } from '../report/machine.js';
import { spread, spreadOfRatios, sumOf, tableOf, type Table } from '../report/section.js';
import { buildVersions, measureAlternately, release, type Comparison, type Version } from './versions.js';

interface EverydayPlan {
  readonly rounds: number;
  readonly warmUp: number;
  readonly seconds: number;
  /** A checkout that takes the place of the last release. */
  readonly against?: string;
}

/** By the headings of their rows. */
type Figures = Readonly<Record<string, number>>;

export interface EverydayResult extends Comparison<Figures> {
  readonly plan: EverydayPlan;
}

const commands = ['status', 'order', 'verify', 'members', 'database', 'balance show'];
const runsOfCommand = 3;

/** Measures the start on existing data, the idle shop and the everyday commands. Only one shop runs at a time. */
export async function benchEveryday(plan: EverydayPlan, progress: Progress): Promise<EverydayResult> {
  if (process.platform !== 'linux') throw new Failure('This benchmark reads /proc, and so needs Linux.');
  const { against } = plan;
  await using former = new ShopFolder(
    against === undefined ? (await buildVersions(progress)).former : resolve(against),
  );
  await using current = new ShopFolder(repositoryRoot);
  const folders = { former, current };
  const machine = describeMachine({});
  // The first start creates the data and the code caches.
  for (const folder of [former, current]) await folder.run(progress, () => timeCommand(folder, 'status'));
  const rounds = await measureAlternately(plan.rounds, (version) =>
    folders[version].run(progress, (shop) =>
      progress.step(version, () => measure(shop, folders[version], plan)),
    ),
  );
  return { machine, release: against ?? release, plan, rounds };
}

async function measure(
  shop: StartedShop,
  folder: ShopFolder,
  { warmUp, seconds }: EverydayPlan,
): Promise<Figures> {
  const started = await shop.status();
  await delay(warmUp * 1_000);
  const figures: Record<string, number> = {
    'start, ms': shop.startSeconds * 1_000,
    'idle, CPU ms a second': sumOf(Object.values(await measureCpu(started, seconds))),
    'idle, MiB': sumOf(Object.values(memoryOf(await shop.status()))),
  };
  // A later order may continue with the token of this order's login.
  rmSync(join(folder.path, 'secrets/token-of-alice.json'), { force: true });
  figures['first order, ms'] = await timeCommand(folder, 'order');
  for (const command of commands) {
    const times: number[] = [];
    while (times.length < runsOfCommand) times.push(await timeCommand(folder, command));
    figures[`${command}, ms`] = median(times);
  }
  return figures;
}

/** Runs the command as `npx tristate` does, with its check of the build. */
async function timeCommand({ root, path }: ShopFolder, command: string): Promise<number> {
  const args = [join(root, 'bootstrap/tristate.mjs'), ...command.split(' '), '--state', path];
  const startedAtMs = performance.now();
  await promisify(execFile)(process.execPath, args);
  return performance.now() - startedAtMs;
}

export function everydayTable({ rounds, plan, release: formerName }: EverydayResult): Table {
  const series = (version: Version, figure: string): number[] =>
    rounds.map((round) => round[version][figure] ?? NaN);
  const method = `The shop of \`npm start\` on existing data. It is idle for ${plan.warmUp} s, and its CPU time is measured during the next ${plan.seconds} s. The first order includes a login. Each other command counts with the median of ${runsOfCommand} runs. The versions alternate. Median and range of ${rounds.length} rounds.`;
  return tableOf(method, Object.keys(rounds[0]?.current ?? {}), {
    figure: (figure) => figure,
    [formerName]: (figure) => spread(series('former', figure)),
    'this checkout': (figure) => spread(series('current', figure)),
    ratio: (figure) => spreadOfRatios(series('current', figure), series('former', figure)),
  });
}
