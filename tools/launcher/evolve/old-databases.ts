/**
 * Implements `evolve --delete-old`. It does not trust `evolve.json`: a database is deleted only if an inspection shows
 * that its rows also exist in another database.
 */
import { Failure } from '#client/failure.js';
import type { DeleteOldRequest } from '#contract/evolve.js';
import { writeBlockedAs } from '#database/evolve/write-block.js';
import { deleteGuarded, type DeletionOutcome } from '../state/deletion/guard.js';
import type { Inspection } from '../state/deletion/inspect-databases.js';
import type { ShopParts } from '../servers/shop-parts.js';
import { stateArgument, type StateFolder } from '../state/state-folder.js';
import { refuseOpenSessions } from './blocking-clients.js';
import { hasFailedOver } from './end-step.js';
import { readEvolveRecord } from './evolve-record.js';
import { dataOf, findSuccessor, listData, restartCommand, switchCommand } from './opened-data.js';
import { setAside, setAsideCommand } from './set-aside.js';
import { ShopDatabases } from './shop-databases.js';

export interface DeletedDatabases extends DeletionOutcome {
  readonly ownObjects: string[];
}

export function deleteOldCommand({ path }: StateFolder): string {
  return `npx tristate evolve${stateArgument(path)} --delete-old`;
}

/**
 * Returns the databases whose data has moved to a later stage. On a running server, such a database is recognized by
 * its write block, the trigger with which `evolve` has made it read-only. For stopped servers, `evolve.json` is
 * trusted.
 */
export async function findOldDatabases(shop: ShopParts): Promise<string[]> {
  const databases = new ShopDatabases(shop);
  const runs = (name: string): boolean => databases.isRunning(databases.clusterOf(name));
  const reachable = await databases.existing(databases.stored.filter(runs));
  const blocked = await databases.use((connections) => writeBlockedAs(connections, 'source', reachable));
  return [...blocked, ...readEvolveRecord(shop.site.state).readOnly.filter((name) => !runs(name))];
}

/**
 * Deletes the databases whose data has moved. If the request has `setAside`, it only renames the databases listed
 * there.
 * @throws Failure with advice for the user, before anything is deleted
 */
export async function deleteOldDatabases(
  shop: ShopParts,
  request: DeleteOldRequest,
): Promise<DeletedDatabases> {
  const databases = new ShopDatabases(shop);
  if (request?.setAside !== undefined)
    return { deleted: [], ownObjects: [], kept: await setAside(databases, request.setAside) };
  const discardsOwnObjects = request?.discardsOwnObjects === true;
  return databases.visit(databases.stored, async () => {
    const names = await findOldDatabases(shop);
    refuseOpenDatabases(shop, names);
    // Also consider clusters without old databases: an earlier deletion may have kept a cluster that is empty by now.
    const clusters = databases.clusters.filter(
      (cluster) => databases.clustersOf(names).includes(cluster) || !hasFailedOver(shop, cluster),
    );
    let ownObjects: string[] = [];
    const onInspected = async (inspection: Inspection): Promise<void> => {
      const unused = inspection.databases.filter((one) => !one.isForeign && one.services.length === 0);
      ownObjects = unused.flatMap((one) => one.ownObjects);
      refuseLosses(shop.site.state, inspection, discardsOwnObjects ? [] : ownObjects);
      await refuseOpenSessions(databases, inspection);
    };
    const deletion = { databases, names, discardsOwnObjects, clusters, onInspected };
    const outcome = await deleteGuarded({ kind: 'moved', ...deletion });
    return { ...outcome, ownObjects };
  });
}

function refuseLosses(
  state: StateFolder,
  { uniqueData, databases }: Inspection,
  ownObjects: readonly string[],
): void {
  const names = databases.map(({ name }) => name);
  if (uniqueData.length > 0)
    throw new Failure(
      `Nothing was deleted, because no other database has these rows: ${uniqueData.join(', ')}.\n` +
        `To keep the old databases under other names:\n  ${setAsideCommand(state, names)}`,
    );
  if (ownObjects.length > 0)
    throw new Failure(
      `Nothing was deleted, because the old databases have objects of your own, which \`evolve\` has not copied:\n  ${ownObjects.join('\n  ')}\n` +
        `Create them in the new databases if you need them. Then delete them with the old ones:\n` +
        `  ${deleteOldCommand(state)} --discard-own-objects`,
    );
}

/**
 * Throws if the running stage keeps the shop's data in one of the old databases. A database that only a user-added
 * service uses causes no error, because the deletion guard keeps that database anyway.
 */
function refuseOpenDatabases(shop: ShopParts, old: readonly string[]): void {
  const { values } = shop.current;
  const open = dataOf(values).filter((name) => old.includes(name));
  if (open.length === 0) return;
  throw new Failure(
    `Stage ${values.stage.number} has these databases open: ${open.join(', ')}. Delete them at the stage that has their data:\n  ${openSuccessorCommand(shop)}`,
  );
}

/**
 * Returns the command that switches from the running stage, whose data is read-only, to the stage to which `evolve` has
 * moved that data.
 */
export function openSuccessorCommand({ site, current }: ShopParts): string {
  const successor = findSuccessor(listData(site), current.values);
  return successor === undefined
    ? `npx tristate down${stateArgument(site.state.path)} && ${restartCommand(site.state)}`
    : switchCommand(site.state, successor);
}
