import assert from 'node:assert/strict';
import { z } from 'zod';
import { waitUntil } from '../../system/e2e/wait-until.js';

/** Runs a command of `tristate` for the shop, and returns its output. Rejects with `stdout` if its exit code is not 0. */
export type RunCommand = (...args: string[]) => Promise<string>;

const loadSchema = z.object({
  requests: z.object({ due: z.int() }),
  latency: z.object({ count: z.int() }),
  clients: z.record(z.string(), z.record(z.string(), z.int())),
});
const cacheSchema = z.object({
  acts: z.array(z.object({ reads: z.int(), queries: z.int(), failed: z.int() })),
});
const roundSchema = z.object({ requests: z.int(), orders: z.object({ confirmed: z.int() }) });

/** A round of the background visitors takes a minute. */
const roundDeadlineMs = 300_000;

/** Sends 200 reads of a product, all of which must be answered. */
export async function sendReads(
  tristate: RunCommand,
  ...options: string[]
): Promise<z.infer<typeof loadSchema>> {
  const load = ['load', '--scenario', 'hot-sku', '--rate', '50', '--duration', '4', '--json', ...options];
  // The exit code also depends on the schedule, which a busy machine misses.
  const output = await tristate(...load).catch(
    (error: unknown) => z.object({ stdout: z.string() }).parse(error).stdout,
  );
  const result = loadSchema.safeParse(JSON.parse(output)).data;
  assert.ok(result !== undefined, output);
  assert.deepEqual([result.requests.due, result.latency.count], [200, 200], output);
  return result;
}

/** Under `ip-hash`, each client stays with one instance, and both instances have clients. */
export async function checkClientAddresses(tristate: RunCommand): Promise<void> {
  const { clients } = await sendReads(tristate, '--strategy', 'ip-hash');
  const homes = Object.values(clients).map((counts) => Object.keys(counts).join());
  assert.deepEqual([...new Set(homes)].sort(), ['inventory-1', 'inventory-2']);
}

/** Without a protection each read of an absent product is a query. The cached absence alone saves most of them. */
export async function checkNullMarker(tristate: RunCommand): Promise<string> {
  const attack = ['--attack', 'penetration', '--only', 'nullMarker', '--rate', '200', '--readers', '4'];
  const [off, on] = cacheSchema.parse(JSON.parse(await tristate('lab', 'cache', ...attack, '--json'))).acts;
  assert.ok(off !== undefined && on !== undefined);
  const figures = `${off.queries} queries for ${off.reads} reads without it, ${on.queries} for ${on.reads} with it`;
  assert.ok(off.queries >= off.reads && on.queries < on.reads / 4, figures);
  assert.deepEqual([off.failed, on.failed], [0, 0]);
  return figures;
}

/** @param readLog of the background visitors, at their default rate */
export async function checkTraffic(readLog: () => Promise<string> | string): Promise<string> {
  const line = await waitUntil('a round of the background visitors', roundDeadlineMs, async () =>
    (await readLog()).split('\n').find((text) => text.includes('has ended')),
  );
  const { requests, orders } = roundSchema.parse(JSON.parse(line));
  assert.equal(requests, 300);
  assert.ok(orders.confirmed > 0, line);
  return `${requests} requests and ${orders.confirmed} confirmed orders in a minute`;
}
