/** Removes the traces of a recorded step: after its last phase, as its undo, or at the next start after a crash. */
import { rmSync } from 'node:fs';
import pg from 'pg';

import { memberName } from '#contract/database/cluster-names.js';
import { lockTimeoutMs } from '#database/evolve/connections.js';
import { planCopy } from '#database/evolve/copy-plan.js';
import { dropPublications, dropSubscriptions } from '#database/evolve/logical-replication.js';
import { sourcesOf, targetsOf } from '#database/evolve/moves.js';
import { blockWrites, fencedAs, fenceSources, liftFences } from '#database/evolve/write-fence.js';
import { readClusterRecord, recordPathOf } from '#database/postgres/cluster-record.js';
import { recovery } from '#protocols/evolve/step.js';
import { inspectFolder, serverFolder } from '../postgres/server-folder.js';
import type { ShopParts } from '../shop-parts.js';
import { readEvolveRecord, updateRecordedRun, type RecordedStep } from './evolve-record.js';
import { serverOf, ShopDatabases } from './shop-databases.js';

/** More than `postgres.replicas` allows. */
const maxMembers = 10;

/** Afterwards only the targets accept writes if the step has switched, and otherwise only the sources. Idempotent. */
export async function endRecordedStep(shop: ShopParts, databases = new ShopDatabases(shop)): Promise<void> {
  const { state } = shop.site;
  const { step } = readEvolveRecord(state).run ?? {};
  if (step === undefined) return;
  const involved = [...sourcesOf(step.moves), ...targetsOf(step.moves), ...(step.addedDatabases ?? [])];
  await databases.visit(involved, async () => {
    await (recovery(step) === 'undo' ? undo(shop, databases, step) : complete(databases, step));
    for (const cluster of databases.clustersOf(sourcesOf(step.moves))) {
      const limit = step.slotLimits?.[cluster];
      const change =
        limit === undefined
          ? 'RESET max_slot_wal_keep_size'
          : `SET max_slot_wal_keep_size = ${pg.escapeLiteral(limit)}`;
      await alterSystem(databases, cluster, [change]);
    }
  });
  if (recovery(step) === 'undo') await removeReplicas(shop, databases, step);
  updateRecordedRun(state, { step: undefined });
}

async function complete(databases: ShopDatabases, { moves, to }: RecordedStep): Promise<void> {
  const sources = await databases.existing(sourcesOf(moves));
  const targets = await databases.existing(targetsOf(moves));
  await databases.use(async (connections) => {
    await dropSubscriptions(connections, targets);
    await liftFences(connections, targets);
    await dropPublications(connections, sources);
    if ((await fencedAs(connections, 'source', sources)).length === sources.length) return;
    // Only the method `unfenced` switches before its sources are read-only.
    const plan = await planCopy(connections, moves);
    await blockWrites(connections, plan, lockTimeoutMs);
    await fenceSources(connections, plan, to);
  });
}

async function undo(shop: ShopParts, databases: ShopDatabases, step: RecordedStep): Promise<void> {
  const sources = await databases.existing(sourcesOf(step.moves));
  const targets = await databases.existing(targetsOf(step.moves));
  const closed = await databases.use((connections) => fencedAs(connections, 'target', targets));
  // The record may be older than the databases, for example after it was restored from a backup.
  const used = await databases.findCustomerData(targets.filter((target) => !closed.includes(target)));
  await databases.use(async (connections) => {
    if (used.length === 0) await liftFences(connections, sources);
    await dropSubscriptions(connections, targets);
    await dropPublications(connections, sources);
  });
  if (used.length > 0)
    return shop.site.progress.line(
      `! The step to stage ${step.to} is not undone, because its databases were used: ${used.join(', ')}.`,
    );
  await databases.drop(targetsOf(step.moves), (cluster) => hasFailedOver(shop, cluster));
  for (const added of step.addedDatabases ?? []) {
    const found = await databases.findCustomerData(await databases.existing([added]));
    if (found.length === 0) await databases.drop([added], (cluster) => hasFailedOver(shop, cluster));
  }
}

/** The store remembers the epoch of such a cluster, and would apply it to a new one of the same name. */
export function hasFailedOver({ site }: ShopParts, cluster: string): boolean {
  return (readClusterRecord(recordPathOf(site.state.clusterRecordPath, cluster))?.epoch ?? 1) > 1;
}

/** Removes the settings that the database failover has given to the single servers of the running stage. */
export async function releaseSingleServers(shop: ShopParts, databases: ShopDatabases): Promise<void> {
  const settings = ['synchronous_standby_names', 'synchronous_commit', 'default_transaction_read_only'];
  for (const { name } of shop.current.plan.clusters.filter(({ members }) => members.length === 0))
    await alterSystem(
      databases,
      name,
      settings.map((setting) => `RESET ${setting}`),
    );
}

/** For the replicas of a step that is undone, after their processes have ended. */
async function removeReplicas(shop: ShopParts, databases: ShopDatabases, step: RecordedStep): Promise<void> {
  const { state, folders } = shop.site;
  await releaseSingleServers(shop, databases);
  for (const { name } of shop.current.plan.clusters.filter(({ members }) => members.length === 0)) {
    const slots = `FROM pg_replication_slots WHERE slot_type = 'physical' AND slot_name ~ 'postgres_\\d+$'`;
    await databases.query(serverOf(name), `SELECT pg_terminate_backend(active_pid, 5000) ${slots}`, []);
    await databases.query(serverOf(name), `SELECT pg_drop_replication_slot(slot_name) ${slots}`, []);
    if (step.grownClusters?.includes(name) !== true) continue;
    rmSync(recordPathOf(state.clusterRecordPath, name), { force: true });
    for (let number = 2; number <= maxMembers; number += 1) {
      const folder = serverFolder(folders, memberName(name, number));
      if (inspectFolder(folder).isStandby) rmSync(folder, { recursive: true, force: true });
    }
  }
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
