/**
 * Moves the data to a later stage in Kubernetes, where the chart runs this code in a Job. The Job stores its progress
 * only in the databases: once every source database has a write block (write-block.ts), the move has "switched" to the
 * target databases, and is never undone.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { requireEqual } from './compare.js';
import { withConnections, type Connect, type Connections } from './connections.js';
import { countRows, planCopy, type CopyPlan } from './copy-plan.js';
import { findCustomerData } from './customer-data.js';
import { findMissingRows } from './missing-rows.js';
import type { Move } from './moves.js';
import { readNewShop, type NewShop } from './new-shop.js';
import { findOpenTransactions, isBlocked } from './open-transactions.js';
import { findOwnObjects } from './schema-objects.js';
import { dropShopSchemas } from './shop-schemas.js';
import { copyRows } from './stopped-copy.js';
import {
  lockSources,
  writeBlockedAs,
  blockSourceWrites,
  blockTargetWrites,
  removeWriteBlocks,
} from './write-block.js';

/**
 * How long one attempt waits for the table locks. It is short, because the shop's writes queue behind the waiting lock.
 */
const blockTimeoutMs = 3_000;
const maxBlockAttempts = 10;
const blockerPollMs = 500;
const writeTimeoutMs = 15_000;

export interface StoppedMove {
  readonly outcome: 'copied' | 'already-done';
  readonly rowsMoved: number;
  /** The tables, columns and other objects that a user has added to the sources. They are not copied. */
  readonly ownObjects: readonly string[];
}

/**
 * Moves the data into targets whose migrations have run. After an interruption, calling it again either restarts or
 * completes the move.
 *
 * @throws Error if a target has customers' data, or if the copy fails. Both sides then accept writes again.
 */
export function moveStopped(connect: Connect, moves: readonly Move[], stage: number): Promise<StoppedMove> {
  return withConnections(connect, async (connections) => {
    const plan = await planCopy(connections, moves);
    const newShop = await readNewShop(connections, plan.targets[0] ?? '');
    const ownObjects = await findOwnObjects(connections, plan.sources, newShop.objects);
    const unfinished = await writeBlockedAs(connections, 'target', plan.targets);
    const isSwitched = await hasSwitched(connections, plan);
    if (isSwitched) await requireRowsInTargets(connections, plan);
    if (isSwitched && unfinished.length === 0) return { outcome: 'already-done', rowsMoved: 0, ownObjects };
    if (!isSwitched) {
      const open = plan.targets.filter((target) => !unfinished.includes(target));
      const found = await findCustomerData(connections, open, { ...newShop, seededOwners: [] });
      if (found.length > 0)
        throw new Error(
          `Stage ${stage} has data of its own (${found.join(', ')}), so nothing was copied. Drop or rename these databases, or change the stage without carrying the data.`,
        );
      await removeWriteBlocks(connections, plan.sources);
      await copyAndSwitch(connect, plan, stage).catch(async (error: Error) => {
        const kept = await withConnections(connect, (undoing) => undo(undoing, plan, newShop));
        throw kept.length === 0 ? error : new Error([error.message, ...kept].join(' '), { cause: error });
      });
    }
    await removeWriteBlocks(connections, plan.targets);
    return { outcome: 'copied', rowsMoved: await countRows(connections, plan), ownObjects };
  });
}

async function hasSwitched(connections: Connections, { sources }: CopyPlan): Promise<boolean> {
  return (await writeBlockedAs(connections, 'source', sources)).length === sources.length;
}

async function requireRowsInTargets(connections: Connections, { sources, targets }: CopyPlan): Promise<void> {
  const missing = await findMissingRows(connections, sources, targets);
  if (missing.length > 0)
    throw new Error(
      `The data of ${sources.join(', ')} has moved to other databases than ${targets.join(', ')}, which lack ${missing.join(', ')}.`,
    );
}

/** Each target changes in one transaction, so a failure or a crash during the copy leaves it as it was. */
function copyAndSwitch(connect: Connect, plan: CopyPlan, stage: number): Promise<void> {
  return withConnections(connect, async (holder) => {
    await blockWritesPatiently(connect, holder, plan);
    await holder.inEach(plan.targets, () => 'BEGIN');
    await blockTargetWrites(holder, plan);
    await copyRows(holder, plan, () => undefined);
    await requireEqual(holder, plan);
    await holder.inEach(plan.targets, () => 'COMMIT');
    await blockSourceWrites(holder, plan, stage);
  });
}

/** Locks the source tables, and retries after a lock timeout or a deadlock with an order. */
async function blockWritesPatiently(connect: Connect, holder: Connections, plan: CopyPlan): Promise<void> {
  let blockers: string[] = [];
  for (let attempt = 1; attempt <= maxBlockAttempts; attempt += 1) {
    const blocking = lockSources(holder, plan, blockTimeoutMs).then(() => true);
    try {
      while (!(await Promise.race([blocking, delay(blockerPollMs, false, { ref: false })])))
        blockers = await withConnections(connect, (watching) => describeBlockers(watching, plan.sources));
      return;
    } catch (error) {
      if (!isBlocked(error)) throw error;
      await holder.close();
    }
  }
  throw new Error(
    `Nothing was copied, because ${maxBlockAttempts} attempts to block the writes have waited in vain for ${blockers.join(', and ') || 'other transactions'}.`,
  );
}

async function describeBlockers(connections: Connections, sources: readonly string[]): Promise<string[]> {
  const open = await Promise.all(sources.map((source) => findOpenTransactions(connections, source)));
  return [...new Set(open.flat().flatMap(({ isBlocking, description }) => (isBlocking ? description : [])))];
}

/**
 * Undoes a move that has not switched. If a target has committed its copy, its schemas are dropped, and the next
 * migration creates them again. If a user's object depends on these schemas, the target keeps them, and stays
 * write-blocked until the next attempt to move.
 * @returns a sentence for each target that keeps its schemas, with the reason
 */
async function undo(connections: Connections, plan: CopyPlan, { objects }: NewShop): Promise<string[]> {
  if (await hasSwitched(connections, plan)) return [];
  await removeWriteBlocks(connections, plan.sources);
  const kept: string[] = [];
  for (const target of await writeBlockedAs(connections, 'target', plan.targets))
    kept.push(...(await dropShopSchemas(connections, target, objects)));
  return kept;
}

/**
 * Checks that each database accepts writes, by committing an update as a service would.
 * @returns the databases that have rejected the update, each with the reason
 */
export async function findUnwritable(
  connect: Connect,
  moves: readonly Move[],
  side: 'from' | 'to',
): Promise<string[]> {
  const failures: string[] = [];
  for (const move of moves)
    for (const database of move[side])
      await withConnections(connect, async (connections) => {
        const write = connections.query(database, `UPDATE ${move.context}.retention SET only_row = true`);
        // Time out on the client, because PostgreSQL has no timeout for a commit that waits for a synchronous replica.
        const isDone = await Promise.race([write, delay(writeTimeoutMs, false, { ref: false })]);
        if (isDone === false) throw new Error(`no commit within ${writeTimeoutMs / 1_000} s`);
      }).catch((error: Error) => failures.push(`${database} (${error.message})`));
  return [...new Set(failures)];
}
