import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { clusterSchema } from '#contract/database/schemas.js';
import { stopWhenOrphaned } from '../containers/engine.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import { linesOf, run, secondsSince, tristate } from './commands.js';
import { listNodes } from './local-cluster.js';
import { openCustomer, orderDuring } from './order-during.js';
import { allReady, countRestarts, pods } from './pods.js';
import { findUrl } from './release.js';

const pauseMs = 60_000;
/** Probes and the database failover act only after several failures, so a wrong verdict comes late. */
const afterPauseMs = 40_000;
const deadlineMs = 600_000;
const pollMs = 2_000;

/** Freezes all nodes, as the sleep of a laptop does. */
export async function pauseNodes(cluster: string): Promise<string> {
  const nodes = await listNodes(cluster);
  return withoutFailover(async () => {
    const watcher = stopWhenOrphaned('docker', 'unpause', ...nodes);
    try {
      await run('docker', 'pause', ...nodes);
      await delay(pauseMs);
    } finally {
      watcher.kill('SIGKILL');
      await run('docker', 'unpause', ...nodes);
    }
    await delay(afterPauseMs);
  });
}

/** A build without the cache competes with the nodes for CPU time and the disk. */
export function buildBeside(): Promise<string> {
  return withoutFailover(() => run('docker', 'build', '--no-cache', '--output', 'type=cacheonly', '.'));
}

/** Orders during `work`, after which the same primary and the same containers must run. */
async function withoutFailover(work: () => Promise<unknown>): Promise<string> {
  const readDatabase = async () => clusterSchema.parse(JSON.parse(await tristate('database', '--json')));
  const customer = await openCustomer(await findUrl());
  const before = await readDatabase();
  const restarts = countRestarts(await pods());
  const figures = await orderDuring(customer, work);
  await allReady();
  const { epoch, history } = await readDatabase();
  assert.equal(epoch, before.epoch, `The primary was replaced: ${history[0]?.why}`);
  assert.deepEqual(countRestarts(await pods()), restarts);
  await customer.requireCorrectBooks();
  return `same epoch, no container restarted, ${figures}`;
}

/** Stops all nodes and starts them again, as a restart of Docker or of the machine does. */
export async function restartNodes(cluster: string): Promise<string> {
  const nodes = await sortByAddress(await listNodes(cluster));
  if ((await run('docker', 'inspect', '--format', '{{.HostConfig.Tmpfs}}', ...nodes)).includes('kubelet'))
    return 'skipped, because the volumes are in memory';
  const customer = await openCustomer(await findUrl());
  assert.equal((await customer.order()).status, 'CONFIRMED', 'the order before the restart');
  const before = countRestarts(await pods());
  await run('docker', 'stop', ...nodes);
  const startedAtMs = performance.now();
  for (const node of nodes) await run('docker', 'start', node);
  await waitUntil('a confirmed order', deadlineMs, async () => {
    return (await customer.order()).status === 'CONFIRMED' || delay(pollMs, undefined);
  });
  const seconds = secondsSince(startedAtMs);
  // Until kubelet reports the restart, a pod seems to be ready.
  await waitUntil('the restart of all containers', deadlineMs, async () => {
    const restarts = Object.entries(countRestarts(await pods()));
    return restarts.every(([container, count]) => count !== before[container]) || delay(pollMs, undefined);
  });
  await allReady();
  await customer.requireCorrectBooks();
  await tristate('verify');
  return `an order is confirmed ${seconds} s after the start, and the data is kept`;
}

/** Docker gives a starting container the lowest free address. In this order, each node gets its address back. */
async function sortByAddress(nodes: readonly string[]): Promise<string[]> {
  const format = '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}{{.Name}}';
  return linesOf(await run('docker', 'inspect', '--format', format, ...nodes))
    .sort((one, other) => one.localeCompare(other, 'en', { numeric: true }))
    .map((line) => line.replace(/.*\//, ''));
}
