/** `evolve --delete-old`. The databases themselves must show that their rows live elsewhere. */
import { Failure } from '#client/failure.js';
import { sharedCluster } from '#contract/database/cluster-names.js';
import { findMissingRows } from '#database/evolve/missing-rows.js';
import { fencedAs } from '#database/evolve/write-fence.js';
import { clusterDatabase } from '#database/postgres/replication-names.js';
import { superuser } from '../postgres/roles.js';
import type { ShopParts } from '../shop-parts.js';
import { stateArgument } from '../state-folder.js';
import { readEvolveRecord } from './evolve-record.js';
import { findSuccessor, listData, switchCommand } from './opened-data.js';
import { serverOf, ShopDatabases } from './shop-databases.js';

export interface DeletedDatabases {
  readonly deleted: string[];
  readonly ownObjects: string[];
}

/** The databases whose data has moved. The record speaks for servers that do not run. */
export async function findOldDatabases(shop: ShopParts): Promise<string[]> {
  const databases = new ShopDatabases(shop);
  const runs = (name: string): boolean => databases.isRunning(databases.clusterOf(name));
  const reachable = await databases.existing(storedBy(databases).filter(runs));
  const fenced = await databases.use((connections) => fencedAs(connections, 'source', reachable));
  return [...fenced, ...readEvolveRecord(shop.site.state).readOnly.filter((name) => !runs(name))];
}

/** @throws Failure with the way forward, before anything is deleted */
export function deleteOldDatabases(shop: ShopParts, discardsOwnObjects: boolean): Promise<DeletedDatabases> {
  const databases = new ShopDatabases(shop);
  const all = storedBy(databases);
  return databases.visit(all, async () => {
    const existing = await databases.existing(all);
    const old = await findOldDatabases(shop);
    refuseOpenDatabases(shop, old);
    const missing = await databases.use(async (connections) => {
      const unfinished = await fencedAs(connections, 'target', existing);
      const staying = existing.filter((name) => !old.includes(name) && !unfinished.includes(name));
      return findMissingRows(connections, old, staying);
    });
    if (missing.length > 0)
      throw new Failure(
        `Nothing was deleted, because no other database has these rows: ${missing.join(', ')}.\n` +
          'If you do not need them, drop these databases with psql.',
      );
    const ownObjects = await databases.findOwnObjects(old);
    if (ownObjects.length > 0 && !discardsOwnObjects)
      throw new Failure(
        `Nothing was deleted, because the old databases have objects of your own, which \`evolve\` has not copied:\n  ${ownObjects.join('\n  ')}\n` +
          `Create them in the new databases if you need them. Then delete them with the old ones:\n` +
          `  npx tristate evolve${stateArgument(shop.site.state.path)} --delete-old --discard-own-objects`,
      );
    await databases.drop(old, () => false);
    await deleteEmptySharedCluster(shop, databases);
    return { deleted: old, ownObjects };
  });
}

/** The databases of all stages that have run. The other passwords belong to PostgreSQL's own roles. */
function storedBy(databases: ShopDatabases): string[] {
  return databases.known.filter((name) => name !== superuser && name !== clusterDatabase);
}

function refuseOpenDatabases(shop: ShopParts, old: readonly string[]): void {
  const { plan, values } = shop.current;
  const open = plan.databases.filter((name) => old.includes(name));
  if (open.length === 0) return;
  const successor = findSuccessor(listData(shop.site), values);
  throw new Failure(
    `Stage ${values.stage.number} has these databases open: ${open.join(', ')}. Delete them at the stage that has their data` +
      (successor === undefined ? '.' : `:\n  ${switchCommand(shop.site.state, successor)}`),
  );
}

/** After a move to separate clusters, the shared one may have nothing left. */
async function deleteEmptySharedCluster(shop: ShopParts, databases: ShopDatabases): Promise<void> {
  const isUsed = shop.current.plan.clusters.some(({ name }) => name === sharedCluster);
  if (isUsed || !databases.isRunning(sharedCluster)) return;
  const server = serverOf(sharedCluster);
  const others = `SELECT FROM pg_database WHERE NOT datistemplate AND datname <> ALL ($1)`;
  const isEmpty =
    (await databases.query(server, others, [[superuser, clusterDatabase]])).length === 0 &&
    (await databases.findOwnObjects([server])).length === 0;
  if (isEmpty) await shop.clusters.delete(sharedCluster);
}
