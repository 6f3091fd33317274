import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs, promisify } from 'node:util';
import { outcomeOf, type Outcome } from '#contract/console/attempt-outcome.js';
import {
  keptDownProcess,
  talkOrders,
  type ShopRecording,
  type TalkOrder,
} from '#contract/console/exported.js';
import type { Attempt } from '#contract/console/shop.js';
import type { RunState } from '#contract/console/runs.js';
import type { EvolveRun } from '#contract/evolve.js';
import { withCleanup } from '#hosts/cleanup.js';
import { findFreePorts } from '#launcher/ports.js';
import { repositoryRoot } from '#launcher/repository.js';
import { ConsoleSession } from './shop/console-session.js';

const usage = `Usage: npm run record-talks [-- --port NUMBER]

Grows a new shop from stage 1 to stage 10 under the console's simulated visitors, and plays the talks' steps in it.
The talks show these runs when a live one fails, and in an exported console. Takes about four minutes; stop other programs first.
`;
const folder = join(repositoryRoot, 'tools/console/page/recorded');
const pollIntervalMs = 1_000;
/** The visitors have placed orders by then, so that the first steps have data to keep. */
const warmUpMs = 10_000;
/** The console has read the first order at the new stage by then, and the events of an order are complete. */
const betweenStepsMs = 3_000;
/** Topology plays the frames in a loop, so a few seconds are enough. */
const recordedMs = { healthy: 4_000, keptDown: 10_000 };

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({ args, options: { port: { type: 'string' }, help: { type: 'boolean' } } });
  if (values.help === true) return void process.stdout.write(usage);
  const port = values.port ?? String(await findFreePorts(1));
  await withCleanup(async (cleanup) => {
    const state = mkdtempSync(join(tmpdir(), 'tristate-talks-'));
    const tristate = async (...words: string[]): Promise<string> => {
      const command = [join(repositoryRoot, 'bootstrap/cli.mjs'), ...words, '--state', state];
      return (await promisify(execFile)(process.execPath, command)).stdout;
    };
    cleanup.defer(async () => {
      await tristate('down');
      rmSync(state, { recursive: true, force: true });
    });
    const started = JSON.parse(
      await tristate('up', '--detach', '--json', '--stage', '1', '--port', port),
    ) as {
      console: string;
      adminTokenFile: string;
    };
    const session = await ConsoleSession.open(
      started.console,
      readFileSync(started.adminTokenFile, 'utf8').trim(),
    );
    cleanup.defer(() => session.close());
    const renew = (): void => void session.call('POST', '/api/shop/traffic').catch(() => undefined);
    const traffic = setInterval(renew, pollIntervalMs).unref();
    await recordOrder(session, talkOrders.confirmed);
    await delay(warmUpMs);
    const sales = [session.sales];
    const steps: EvolveRun['steps'][number][] = [];
    for (let stage = 2; stage <= 10; stage += 1) {
      steps.push(
        ...(JSON.parse(await tristate('evolve', '--to', String(stage), '--json')) as EvolveRun).steps,
      );
      await delay(betweenStepsMs);
      sales.push(session.sales);
    }
    const recordedAt = new Date().toISOString();
    save('evolve', { recordedAt, steps });
    const frames = await recordFrames(session);
    clearInterval(traffic);
    const products = await session.call<ShopRecording['products']>('GET', '/api/shop/products');
    const orders: Record<string, unknown> = {};
    for (const [name, order] of Object.entries(talkOrders)) orders[name] = await recordOrder(session, order);
    save('cap', await runLab(session, 'cap'));
    const invariants = await session.call('GET', '/api/shop/invariants');
    save('shop', { recordedAt, products, orders, invariants, frames, sales });
  });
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
