import { execFile } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { Progress } from '#bootstrap/shared/progress.mjs';
import { ForkedProcess } from '#shop-access/forked-process.js';
import { newRedisForTest } from '../../tests/system/integration/redis-for-test.js';
import { requireWrk } from '../find-tools.js';
import { renderWrkScript, runWrk } from '../reads/wrk.js';
import { describeMachine, type Machine } from '../report/machine.js';
import { sumOf } from '../report/section.js';
import { cachePlan, peerManifest, sides, type Side, type Task } from './cache-plan.js';

export interface CacheRound {
  readonly hotKeyLoads: number;
  readonly unknownKeyLoads: number;
  readonly callsPerSecond: number;
  readonly requestsPerSecond: number;
}

export interface CacheResult {
  readonly machine: Machine;
  readonly plan: typeof cachePlan;
  readonly seconds: number;
  readonly rounds: Readonly<Record<Side, CacheRound[]>>;
}

interface Application {
  readonly processes: readonly ForkedProcess[];
  readonly ports: readonly number[];
}

const idsOf = (prefix: string, length: number): string[] =>
  Array.from({ length }, (_, index) => `${prefix}-${index}`);
const books = idsOf('book', cachePlan.keys);

/** The sides alternate on one Redis. Round 0 warms them up. */
export async function benchCache(
  { rounds: count, seconds }: { readonly rounds: number; readonly seconds: number },
  progress: Progress,
): Promise<CacheResult> {
  const program = requireWrk();
  const install = ['ci', '--ignore-scripts', '--no-audit', '--no-fund'];
  await progress.step('install the peer', () =>
    promisify(execFile)('npm', install, { cwd: dirname(peerManifest) }),
  );
  const { dependencies } = JSON.parse(readFileSync(peerManifest, 'utf8')) as {
    dependencies: Record<string, string>;
  };
  const machine = describeMachine({ wrk: program });
  await using started = new AsyncDisposableStack();
  const redis = started.adopt(await newRedisForTest(), (server) => server.remove());
  const scriptPath = join(
    started.use(mkdtempDisposableSync(join(tmpdir(), 'tristate-bench-'))).path,
    'books.lua',
  );
  writeFileSync(scriptPath, renderWrkScript(books.map((id) => `/books/${id}`)));
  const applications = new Map<Side, Application>();
  for (const side of sides) applications.set(side, await startApplication(side, redis.url, started));
  const rounds: CacheResult['rounds'] = { 'cache-manager': [], default: [], unshared: [] };
  for (let round = 0; round <= count; round++)
    for (const [side, application] of applications) {
      const measure = (): Promise<CacheRound> =>
        measureRound(application, round, { program, scriptPath, seconds });
      const measured = await progress.step(`${side}: ${round === 0 ? 'warm-up' : `round ${round}`}`, measure);
      if (round > 0) rounds[side].push(measured);
    }
  return {
    machine: { ...machine, versions: { ...machine.versions, ...dependencies } },
    plan: cachePlan,
    seconds,
    rounds,
  };
}

async function startApplication(
  side: Side,
  redisUrl: string,
  started: AsyncDisposableStack,
): Promise<Application> {
  const program = join(import.meta.dirname, 'cache-process.js');
  const processes = Array.from({ length: cachePlan.processes }, () =>
    started.adopt(new ForkedProcess(side, program, [side, redisUrl], { execArgv: [] }), (one) => one.stop()),
  );
  return { processes, ports: await Promise.all(processes.map((one) => one.next<number>())) };
}

async function measureRound(
  { processes, ports }: Application,
  round: number,
  wrk: { readonly program: string; readonly scriptPath: string; readonly seconds: number },
): Promise<CacheRound> {
  const { hotReads, shortTtlMs, unknownKeys, unknownReads, readers } = cachePlan;
  const askAll = async (task: Task): Promise<number> =>
    sumOf(await Promise.all(processes.map((one) => one.ask<number>(task))));
  const crowd = { cache: 'short', ids: Array<string>(hotReads).fill('hot'), times: 1 } as const;
  await askAll(crowd);
  await sleep(2 * shortTtlMs);
  const hotKeyLoads = await askAll(crowd);
  const unknownKeyLoads = await askAll({
    cache: 'lasting',
    ids: idsOf(`unknown-${round}`, unknownKeys),
    times: unknownReads,
  });
  await askAll({ cache: 'lasting', ids: books, times: 1 });
  const callsPerSecond = (await askAll({ ids: books, seconds: wrk.seconds })) / wrk.seconds;
  const runs = await Promise.all(ports.map((port) => runWrk({ ...wrk, port, connections: readers })));
  return {
    hotKeyLoads,
    unknownKeyLoads,
    callsPerSecond,
    requestsPerSecond: sumOf(runs.map((run) => run.requestsPerSecond)),
  };
}
