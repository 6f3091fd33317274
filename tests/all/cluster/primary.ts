import assert from 'node:assert/strict';
import { z } from 'zod';
import { waitUntil } from '../../system/e2e/wait-until.js';
import { kubectl, pollLater, run, tristate } from './commands.js';
import { allReady, pods } from './pods.js';
import { withoutProbeKills } from './probe-kills.js';
import { maxFailed, watchDuring } from './watch-during.js';

const deadlineMs = 300_000;

const nodesSchema = z.object({
  items: z.array(
    z.object({ spec: z.object({ taints: z.array(z.object({ effect: z.string() })).default([]) }) }),
  ),
});
const databaseSchema = z.object({ primary: z.string().nullable() });

/**
 * Waits for a primary, because none is known while a replica is promoted.
 * @param former a server that does not count as a primary
 */
export function findPrimary(former?: string): Promise<string> {
  return waitUntil('a primary', deadlineMs, async () => {
    const { primary } = databaseSchema.parse(JSON.parse(await tristate('database', '--json')));
    return primary === null || primary === former ? pollLater() : primary;
  });
}

export async function deletePrimary(): Promise<void> {
  const primary = await findPrimary();
  await kubectl('delete', 'pod', `shop-tristate-${primary}`);
  await allReady();
  assert.notEqual(await findPrimary(), primary);
}

/** Drains the node of the primary under load. @param outagesSeconds as for `watchDuring` */
export async function drainPrimary(outagesSeconds?: number[]): Promise<string> {
  if ((await countWorkers()) < 2) return 'skipped, because no other node can run the pods';
  const primary = await findPrimary();
  const node = (await pods('postgres')).find(({ metadata }) => metadata.name.endsWith(primary))?.spec
    .nodeName;
  assert.ok(node !== undefined);
  const drain = async (): Promise<void> => {
    await run('kubectl', 'drain', node, '--ignore-daemonsets', '--delete-emptydir-data', '--timeout', '10m');
    await allReady();
  };
  try {
    return await withoutProbeKills(() => watchDuring(drain, maxFailed.planned, outagesSeconds));
  } finally {
    await run('kubectl', 'uncordon', node);
  }
}

async function countWorkers(): Promise<number> {
  const { items } = nodesSchema.parse(JSON.parse(await run('kubectl', 'get', 'nodes', '--output', 'json')));
  return items.filter(({ spec }) => spec.taints.every(({ effect }) => effect !== 'NoSchedule')).length;
}
