/**
 * Cleans up the step of `evolve` (a move from one stage to the next) that is recorded in `evolve.json`. This code runs
 * after the step's last phase, when the step is undone, and at the first start after a crash.
 */
import { rmSync } from 'node:fs';
import pg from 'pg';

import { lockTimeoutMs } from '#database/evolve/connections.js';
import { planCopy } from '#database/evolve/copy-plan.js';
import { dropPublications, dropSubscriptions } from '#database/evolve/logical-replication.js';
import { sourcesOf, targetsOf } from '#database/evolve/moves.js';
import {
  lockSources,
  writeBlockedAs,
  blockSourceWrites,
  removeWriteBlocks,
} from '#database/evolve/write-block.js';
import { readClusterRecord, recordPathOf } from '#database/postgres/cluster-record.js';
import { recovery } from '#protocols/evolve/step.js';
import { deleteGuarded } from '../state/deletion/guard.js';
import { inspectDatabases } from '../state/deletion/inspect-databases.js';
import { inspectFolder } from '../postgres/server-folder.js';
import type { ShopParts } from '../servers/shop-parts.js';
import { readEvolveRecord, updateRecordedRun } from './evolve-record.js';
import type { RecordedStep } from './recorded-run.js';
import { serverOf, ShopDatabases } from './shop-databases.js';

/**
 * Completes or undoes the step that `evolve.json` records as unfinished. If the step has already switched over, only
 * its target databases accept writes afterwards; otherwise only its source databases do. Idempotent.
 * @returns a sentence for each database, cluster or folder that an undo has kept
 */
export async function endRecordedStep(
  shop: ShopParts,
  databases = new ShopDatabases(shop),
): Promise<string[]> {
  const { state } = shop.site;
  const { step } = readEvolveRecord(state).run ?? {};
  if (step === undefined) return [];
  const kept: string[] = [];
  const involved = [...sourcesOf(step.moves), ...targetsOf(step.moves), ...(step.addedDatabases ?? [])];
  await databases.visit(involved, async () => {
    if (recovery(step) === 'undo') kept.push(...(await undo(shop, databases, step)));
    else await complete(databases, step);
    for (const cluster of databases.clustersOf(sourcesOf(step.moves))) {
      const limit = step.slotLimits?.[cluster];
      const change =
        limit === undefined
          ? 'RESET max_slot_wal_keep_size'
          : `SET max_slot_wal_keep_size = ${pg.escapeLiteral(limit)}`;
      await alterSystem(databases, cluster, [change]);
    }
  });
  if (recovery(step) === 'undo') kept.push(...(await removeReplicas(shop, databases, step)));
  updateRecordedRun(state, { step: undefined });
  for (const line of kept) shop.site.progress.line(`! ${line}`);
  return kept;
}

async function complete(databases: ShopDatabases, { moves, to }: RecordedStep): Promise<void> {
  const sources = await databases.existing(sourcesOf(moves));
  const targets = await databases.existing(targetsOf(moves));
  await databases.use(async (connections) => {
    await dropSubscriptions(connections, targets);
    await removeWriteBlocks(connections, targets);
    await dropPublications(connections, sources);
    if ((await writeBlockedAs(connections, 'source', sources)).length === sources.length) return;
    // A source database is still writable after the switch. This happens only with the evolve method `unfenced`, which
    // deliberately does not block the writes. Make the source databases read-only.
    const plan = await planCopy(connections, moves);
    await lockSources(connections, plan, lockTimeoutMs);
    await blockSourceWrites(connections, plan, to);
  });
}

async function undo(shop: ShopParts, databases: ShopDatabases, step: RecordedStep): Promise<string[]> {
  const sources = await databases.existing(sourcesOf(step.moves));
  const targets = await databases.existing(targetsOf(step.moves));
  // Check the targets for data that exists nowhere else before dropping them. `evolve.json` may be outdated, for
  // example if it was restored from a backup.
  const { uniqueData } = await inspectDatabases(databases, targets);
  await databases.use(async (connections) => {
    if (uniqueData.length === 0) await removeWriteBlocks(connections, sources);
    await dropSubscriptions(connections, targets);
    await dropPublications(connections, sources);
  });
  if (uniqueData.length > 0)
    return [
      `The step to stage ${step.to} is not undone, because its databases were used: ${uniqueData.join(', ')}.`,
    ];
  const names = [...targetsOf(step.moves), ...(step.addedDatabases ?? [])];
  const clusters = databases.clustersOf(names).filter((cluster) => !hasFailedOver(shop, cluster));
  return (await deleteGuarded({ kind: 'unused', databases, names, clusters })).kept;
}

/**
 * True if a replica of this cluster has ever been promoted. The key-value store then remembers the cluster's epoch, and
 * would wrongly apply that epoch to a new cluster of the same name. So callers avoid deleting such a cluster.
 */
export function hasFailedOver({ site }: ShopParts, cluster: string): boolean {
  return (readClusterRecord(recordPathOf(site.state.clusterRecordPath, cluster))?.epoch ?? 1) > 1;
}

/**
 * Resets the replication settings of the running stage's PostgreSQL servers that have no replicas. This is needed when a
 * move to the next stage is undone: that move may have added replicas, and its failover service may have turned on
 * synchronous replication. Once these replicas are removed, commits would wait for them forever.
 */
export async function releaseSingleServers(shop: ShopParts, databases: ShopDatabases): Promise<void> {
  const settings = ['synchronous_standby_names', 'synchronous_commit', 'default_transaction_read_only'];
  for (const { name } of shop.current.plan.clusters.filter(({ members }) => members.length === 0))
    await alterSystem(
      databases,
      name,
      settings.map((setting) => `RESET ${setting}`),
    );
}

/**
 * Deletes the replication slots and data folders of the replicas that an undone step has created. The replicas'
 * processes must have stopped.
 * @returns a sentence for each folder that the deletion guard has kept
 */
async function removeReplicas(
  shop: ShopParts,
  databases: ShopDatabases,
  step: RecordedStep,
): Promise<string[]> {
  const kept: string[] = [];
  await releaseSingleServers(shop, databases);
  for (const { name } of shop.current.plan.clusters.filter(({ members }) => members.length === 0)) {
    const slots = `FROM pg_replication_slots WHERE slot_type = 'physical' AND slot_name ~ 'postgres_\\d+$'`;
    await databases.query(serverOf(name), `SELECT pg_terminate_backend(active_pid, 5000) ${slots}`, []);
    await databases.query(serverOf(name), `SELECT pg_drop_replication_slot(slot_name) ${slots}`, []);
    if (step.grownClusters?.includes(name) !== true) continue;
    const { record, folders, primaryFolder: original } = databases.filesOf(name);
    rmSync(record, { force: true });
    for (const folder of folders)
      if (folder !== original && inspectFolder(folder).isStandby)
        kept.push(...(await deleteGuarded({ kind: 'replica', folder, original })).kept);
  }
  return kept;
}

export function alterSystem(
  databases: ShopDatabases,
  cluster: string,
  changes: readonly string[],
): Promise<void> {
  return databases.use(async (connections) => {
    for (const change of changes) await connections.query(serverOf(cluster), `ALTER SYSTEM ${change}`);
    await connections.query(serverOf(cluster), 'SELECT pg_reload_conf()');
  });
}
