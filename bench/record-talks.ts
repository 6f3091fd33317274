import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs, promisify } from 'node:util';
import { newProgress } from '#bootstrap/shared/progress.mjs';
import { waitFor } from '#client/wait-for.js';
import { outcomeOf, type Outcome } from '#contract/console/attempt-outcome.js';
import type { BalancingUpdate } from '#contract/console/balancing.js';
import {
  betweenStepsMs,
  keptDownProcess,
  talkOrders,
  type Moment,
  type ShopRecording,
  type TalkOrder,
} from '#contract/console/exported.js';
import type { ShopNode } from '#contract/console/live.js';
import type { Attempt } from '#contract/console/shop.js';
import type { RunState } from '#contract/console/runs.js';
import type { EvolveRun } from '#contract/evolve.js';
import { withCleanup } from '#shop-access/cleanup.js';
import { Launcher, type LauncherOptions } from '#launcher/shop/launcher.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { repositoryRoot } from '#launcher/repository.js';
import { recordAnimation } from './record-animation.js';
import { ConsoleSession } from './shop/console-session.js';

const usage = `Usage: npm run record-talks [-- --only growth|split-brain|balancing|animation] [--port NUMBER]

Records real shops under the console's simulated visitors. Stop other programs first.

  growth       grows a new shop from stage 1 to stage 10, and plays the talks' steps in it; about four minutes
  split-brain  partitions two shops of stage 5, with the unsafe and the safe lease; about two minutes
  balancing    slows an instance on the Load screen, and tries each strategy of nginx; about a minute
  animation    crashes the coordinator during an order, for the README; needs Chromium and ffmpeg; about a minute

The talks show the first three runs when a live run fails, and an exported console shows them too.
`;
const cli = join(repositoryRoot, 'bootstrap/cli.mjs');
const folder = join(repositoryRoot, 'tools/console/page/recorded');
const pollIntervalMs = 1_000;
/** The visitors have placed orders by then, so that the first steps have data to keep. */
const warmUpMs = 10_000;
/** Topology plays the frames in a loop, so a few seconds are enough. */
const recordedMs = { healthy: 4_000, keptDown: 10_000 };
/** How long each phase of the split-brain recording lasts, so that an audience has time to read its caption. */
const phaseMs = 5_000;
const maxPhaseMs = 30_000;
const maxTourMs = 120_000;

export async function main(args: string[]): Promise<void> {
  const options = { port: { type: 'string' }, only: { type: 'string' }, help: { type: 'boolean' } } as const;
  const { only, port = String(await findFreePorts(1)), help } = parseArgs({ args, options }).values;
  if (help === true) return void process.stdout.write(usage);
  if (only !== undefined && !['growth', 'split-brain', 'balancing', 'animation'].includes(only)) {
    process.exitCode = 2;
    return void process.stderr.write(
      `--only must be growth, split-brain, balancing or animation, not ${only}.\n`,
    );
  }
  if (only === undefined || only === 'animation')
    await withShop({ stage: 10, port: Number(port) }, ({ consoleAddress, stopVisitors }) => {
      stopVisitors();
      return recordAnimation(consoleAddress, join(repositoryRoot, 'docs/pictures/crash.gif'));
    });
  if (only === 'animation') return;
  if (only === undefined || only === 'balancing')
    await withShop({ stage: 10, port: Number(port) }, recordBalancing);
  if (only === 'balancing') return;
  if (only !== 'split-brain') await withShop({ stage: 1, port: Number(port) }, recordGrowth);
  if (only === 'growth') return;
  // `postgres.patience` stretches the primary's lease to 7.5 s, so that an audience sees the partition before a replica
  // is promoted. A primary that waits for a replica could not go on alone, whatever its lease.
  const own = { values: { postgres: { patience: 3, synchronous: 'none' } }, sources: [], notices: [] };
  const shop = { stage: 5, port: Number(port), own, networkFaults: true, clockFaults: true };
  const unsafe = { ...shop, environment: { TRISTATE_DATABASE_LEASE: 'wall-clock' } };
  const runs = {
    'split-brain': await withShop(unsafe, ({ session }) => recordPartition(session, 'valid')),
    cure: await withShop(shop, ({ session }) => recordPartition(session, 'expired')),
  };
  save('split-brain', { recordedAt: new Date().toISOString(), runs });
}

interface RecordedShop {
  readonly session: ConsoleSession;
  readonly consoleAddress: string;
  readonly stateFolder: string;
  readonly stopVisitors: () => void;
}

/**
 * Runs a new shop with simulated visitors. The launcher runs in this process, because the split brain needs the unsafe
 * wall-clock lease, for which `tristate up` has no option.
 */
function withShop<Result>(
  options: Omit<LauncherOptions, 'stateFolder' | 'progress' | 'console'>,
  record: (shop: RecordedShop) => Promise<Result>,
): Promise<Result> {
  return withCleanup(async (cleanup) => {
    const stateFolder = mkdtempSync(join(tmpdir(), 'tristate-talks-'));
    cleanup.defer(() => rmSync(stateFolder, { recursive: true, force: true }));
    const console = { port: undefined, listen: '127.0.0.1' };
    const launcher = new Launcher({ ...options, stateFolder, progress: newProgress(), console });
    cleanup.defer(() => launcher.stop());
    const { consoleAddress = '' } = await launcher.start();
    const adminToken = readFileSync(launcher.state.adminTokenPath, 'utf8').trim();
    const session = await ConsoleSession.open(consoleAddress, adminToken);
    cleanup.defer(() => session.close());
    const renew = (): void => void session.call('POST', '/api/shop/traffic').catch(() => undefined);
    const traffic = setInterval(renew, pollIntervalMs);
    const stopVisitors = (): void => clearInterval(traffic);
    cleanup.defer(stopVisitors);
    return record({ session, consoleAddress, stateFolder, stopVisitors });
  });
}

async function recordGrowth({ session, stateFolder, stopVisitors }: RecordedShop): Promise<void> {
  await recordOrder(session, talkOrders.confirmed);
  await delay(warmUpMs);
  const sales = [session.sales];
  const steps: EvolveRun['steps'][number][] = [];
  for (let stage = 2; stage <= 10; stage += 1) {
    const words = ['evolve', '--to', String(stage), '--json', '--state', stateFolder];
    const { stdout } = await promisify(execFile)(process.execPath, [cli, ...words]);
    steps.push(...(JSON.parse(stdout) as EvolveRun).steps);
    await delay(betweenStepsMs);
    sales.push(session.sales);
  }
  const recordedAt = new Date().toISOString();
  save('evolve', { recordedAt, steps });
  const frames = await recordFrames(session);
  stopVisitors();
  const products = await session.call<ShopRecording['products']>('GET', '/api/shop/products');
  const orders: Record<string, unknown> = {};
  for (const [name, order] of Object.entries(talkOrders)) orders[name] = await recordOrder(session, order);
  save('cap', await runLab(session, 'cap'));
  const invariants = await session.call('GET', '/api/shop/invariants');
  save('shop', { recordedAt, products, orders, invariants, frames, sales });
}

async function recordBalancing({ session, stopVisitors }: RecordedShop): Promise<void> {
  stopVisitors();
  const updates: BalancingUpdate[] = [];
  await session.follow('/api/balancing/live', (update: BalancingUpdate) => updates.push(update));
  const show = async (change: object, forMs = pollIntervalMs): Promise<void> => {
    await session.call('POST', '/api/balancing', change);
    await delay(forMs);
  };
  await delay(pollIntervalMs);
  await show({ load: { scenario: 'hot-sku', rate: 200 } }, warmUpMs);
  await session.call('DELETE', '/api/balancing');
  await delay(pollIntervalMs);
  const fault = { name: 'inventory-2', verb: 'slow', isOn: true };
  await show({ load: { scenario: 'hot-sku', rate: 100 }, fault, tour: true });
  await waitFor(() => updates.at(-1)?.tour === undefined, { timeoutMs: maxTourMs });
  await delay(2 * pollIntervalMs);
  if (updates.findLast(({ ranking }) => ranking)?.ranking?.verdict !== 'winner')
    throw new Error('The tour named no winner. Stop other programs, and record again.');
  // The history began anew after the warm-up.
  const first = updates.findLastIndex(({ isComplete }) => isComplete);
  save('balancing', { recordedAt: new Date().toISOString(), updates: updates.slice(first) });
}

/**
 * Injects the faults of the experiment `split-brain`, and heals them.
 *
 * @param oldLease the state in which the old primary's lease must be when a replica has been promoted
 */
async function recordPartition(session: ConsoleSession, oldLease: ShopNode['lease']): Promise<Moment[]> {
  /** Waits until the servers in the console's latest snapshot meet the condition, and then keeps recording for `phaseMs`. */
  const show = async (what: string, isMet: (...servers: ShopNode[]) => boolean): Promise<void> => {
    for (let waitedMs = 0; waitedMs < maxPhaseMs; waitedMs += pollIntervalMs) {
      const servers = session.moments.at(-1)?.frame.nodes.filter(({ kind }) => kind === 'postgres') ?? [];
      if (servers.length > 0 && isMet(...servers)) return delay(phaseMs);
      await delay(pollIntervalMs);
    }
    throw new Error(`The console did not show ${what}. Stop other programs, and record again.`);
  };
  await show('a primary', (old) => old.lease === 'valid');
  const first = session.moments.length;
  await delay(phaseMs);
  const [path, forMs] = ['/api/processes/postgres-1', 2 * maxPhaseMs];
  await session.call('POST', path, { act: 'partition', with: ['monolith-1'], forMs });
  await session.call('POST', path, { act: 'clock', byMs: -30_000, forMs });
  await show(
    `a new primary while the old lease is ${oldLease}`,
    (old, ...others) => old.lease === oldLease && others.some(({ lease }) => lease === 'valid'),
  );
  await session.call('POST', '/api/heal');
  await show('the former primary as a replica', (old) => old.role === 'replica');
  return session.moments.slice(first);
}

/** Places an order as the page does: the fault is for the first attempt, and a timeout is retried with the same key. */
async function recordOrder(session: ConsoleSession, { cause, ...order }: TalkOrder): Promise<object> {
  const key = randomUUID();
  const attempts: Attempt[] = [];
  let outcome: Outcome | undefined;
  do {
    const body = { ...order, key, cause: outcome === undefined ? cause : undefined };
    const attempt = await session.call<Attempt>('POST', '/api/shop/orders', body);
    attempts.push(attempt);
    outcome = outcomeOf(attempt, outcome);
    await delay(outcome === 'timeout' ? pollIntervalMs : betweenStepsMs);
  } while (outcome === 'timeout');
  const gid = attempts.findLast(({ orderId }) => orderId !== undefined)?.orderId;
  return { attempts, order: await session.call('GET', `/api/orders/${gid}/events`) };
}

async function recordFrames(session: ConsoleSession): Promise<ShopRecording['frames']> {
  const healthy = await session.collectFrames(recordedMs.healthy);
  await session.call('POST', `/api/processes/${keptDownProcess}`, { act: 'kill', forMs: 30_000 });
  const keptDown = await session.collectFrames(recordedMs.keptDown);
  await session.call('POST', '/api/heal');
  await delay(warmUpMs);
  return { healthy, keptDown };
}

async function runLab(session: ConsoleSession, kind: string): Promise<RunState> {
  let run = await session.call<RunState>('POST', '/api/runs', { kind });
  while (run.state === 'running') {
    await delay(pollIntervalMs);
    run = await session.call<RunState>('GET', `/api/runs/${run.id}`);
  }
  if (run.state !== 'passed') throw new Error(`The lab ${kind} failed: ${JSON.stringify(run.events.at(-1))}`);
  return run;
}

function save(name: string, recording: object): void {
  const file = join(folder, `${name}.json`);
  writeFileSync(file, `${JSON.stringify(recording)}\n`);
  process.stdout.write(`Recorded ${file}. The console shows it after the next build.\n`);
}
