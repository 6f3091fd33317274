import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { ControlClient } from '#client/control-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import type { StageFigures } from '#contract/console/evolution.js';
import { inspectShop } from '#launcher/inspect-shop.js';
import { signal } from '#launcher/process-table.js';
import { findLiveRun, type RunningProcess } from '#launcher/run-record.js';
import type { StateFolder } from '#launcher/state-folder.js';
import type { LoadPlan } from '#load/load-plan.js';
import { runLoad } from '#load/run-load.js';
import { toMix } from '#load/scenarios.js';
import { prepareVisitors } from '#load/shop-visitors.js';
import { invariant } from '#protocols/assert.js';
import type { Cleanup } from '../host/cleanup.js';
import { checkInvariants } from '../observe/invariants.js';
import { requireResponses } from '../observe/require-responses.js';
import { newOwnShop, removeOwnShop } from './own-shop.js';
import { figuresOf } from './stage-figures.js';

/** Moderate, so that two cores suffice for the load and the ten processes of stage 10. */
export const load = {
  requestsPerSecond: 100,
  percent: { browse: 50, search: 5, 'hot-sku': 30, order: 15 },
} as const;
const warmUpMs = 3_000;
const visitors = 6;
const connections = 600;
const timeoutMs = 5_000;
/** A branch without a decision violates an invariant after 10 s. */
const settleMs = 11_000;
const servicesWithOrders = ['order', 'monolith'];

/** Starts a shop, kills an instance under load, and checks the invariants. */
export async function measureStage(
  stage: number,
  seconds: number,
  { cleanup, report }: { readonly cleanup: Cleanup; readonly report: (text: string) => void },
): Promise<StageFigures> {
  const shop = await cleanup.change(() => newOwnShop(stage, report));
  cleanup.defer(() => shop.stop());
  const { url, otherUrls } = await cleanup.change(() => shop.start());
  const client = new FrontDoorClient(url);
  report('visitors');
  const { kinds, clientHeaders } = await prepareVisitors(client, toMix(load.percent), visitors);
  const plan: LoadPlan = {
    host: '127.0.0.1',
    port: portOf(url),
    otherPorts: otherUrls.map(portOf),
    kinds,
    clientHeaders,
    clients: visitors,
    loop: { kind: 'open', shape: { kind: 'constant', rate: load.requestsPerSecond }, connections },
    durationMs: seconds * 1_000,
    warmUpMs,
    timeoutMs,
    seed: 1,
    workers: 1,
    keepLog: true,
  };
  const killedAtMs = plan.durationMs / 2;
  const victim = findInstance(shop.state);
  const result = await runLoad(plan, {
    onProgress: ({ atMs }) => report(`load, ${Math.max(0, Math.round(atMs / 1_000))} of ${seconds} s`),
    during: { atMs: killedAtMs, act: () => signal(victim, 'SIGKILL') },
  });
  requireResponses(result.total.latency.count, `the load at stage ${stage}`, result.total.errors);
  const { processes } = await inspectShop(shop.state, runOf(shop.state));
  const servers = processes.filter(({ kind }) => kind !== 'launcher');
  report('invariants');
  await delay(Math.max(0, settleMs - (plan.durationMs - killedAtMs)));
  const adminToken = readFileSync(shop.state.adminTokenPath, 'utf8').trim();
  const verdict = await checkInvariants(new ControlClient(client, adminToken));
  const memoryBytes = servers.reduce((sum, process) => sum + process.memoryBytes, 0);
  report('stop');
  await shop.stop();
  await removeOwnShop();
  return {
    stage,
    ...figuresOf(result, killedAtMs),
    killed: victim.name,
    killedAtMs,
    processes: servers.length,
    memoryMb: Math.round(memoryBytes / 1_048_576),
    invariants: { ok: verdict?.ok ?? false, count: verdict?.laws.length ?? 0 },
  };
}

function portOf(url: string): number {
  return Number(new URL(url).port);
}

function runOf(state: StateFolder) {
  const run = findLiveRun(state);
  invariant(run !== undefined, 'the shop has just started');
  return run;
}

/** The first instance that accepts orders. */
function findInstance(state: StateFolder): RunningProcess {
  const instance = runOf(state).processes.find(({ name }) =>
    servicesWithOrders.includes(name.replace(/-\d+$/, '')),
  );
  invariant(instance !== undefined, 'each stage has a service that accepts orders');
  return instance;
}
