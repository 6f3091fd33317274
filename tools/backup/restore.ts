/**
 * The course of a restore, wherever the shop runs. A note names the set for the present data before anything moves, and
 * stays until the operator has been told the way back. So a repeated command continues the same operation.
 */
import type { Progress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import { waitFor } from '#client/wait-for.js';
import type { RestoreNote } from '#launcher/state/restore-note.js';
import { countSet, findSets, newSetName, type AsideSet, type Volume } from './aside-sets.js';
import type { Backup } from './backup.js';
import { HalfDoneOrders, lacksCoordinator } from './half-done-orders.js';
import { Relays } from './pause-orders.js';
import type { RunningShop } from './running-shop.js';
import type { Words } from './shell.js';
import { describeOrders, joinCounts, type OrderCounts } from './sql.js';
import { removeUnpacked, type UnpackedCluster } from './unpack.js';

/** A backup that has passed all checks, and lies beside the present data. */
export interface Unpacked {
  readonly clusters: readonly UnpackedCluster[];
  /** Stops the shop, moves its data into the set `note.aside`, and puts the backup's data in place. */
  readonly replace: (note: RestoreNote) => Promise<void>;
}

/** A state folder, or a shop in containers. */
export interface RestoreSite {
  readonly volumes: readonly Volume[];
  /** @throws Failure if a restore runs */
  lock(): Promise<AsyncDisposable>;
  readNote(): Promise<RestoreNote | undefined>;
  writeNote(note: RestoreNote | undefined): Promise<void>;
  openSet(set: AsideSet): Promise<Backup>;
  /** Changes nothing but the folders `restore-….unfinished`. @throws Failure if the backup does not fit */
  unpack(backup: Backup): Promise<Unpacked>;
  hasData(): Promise<boolean>;
  /** True if no server can have started since the data was replaced. */
  isClosed(): Promise<boolean>;
  countOrders(): Promise<OrderCounts>;
  /** Starts the shop on the backup's data, unless it runs. */
  start(): Promise<void>;
  /** Starts the shop on its former data, of which the set `aside` has at most a part. */
  cancel(aside: string): Promise<void>;
  findRunning(): Promise<RunningShop>;
}

export interface Replacement {
  readonly backup: Backup;
  /** The orders of the backup. */
  readonly restored: OrderCounts;
  /** The orders of the present data; undefined if its servers cannot tell. */
  readonly present: OrderCounts | undefined;
}

export interface Restored {
  /** `continued`: an interrupted attempt had put the data in place. `kept`: that attempt is undone instead. */
  readonly outcome: 'replaced' | 'continued' | 'kept';
  readonly orders: OrderCounts;
  /** The sets that this operation has filled. The first has the data from before its first attempt. */
  readonly own: readonly AsideSet[];
  readonly all: readonly AsideSet[];
}

export interface RestoreOptions {
  readonly progress: Progress;
  /** The arguments that repeat this restore. */
  readonly sources: Words;
  /** Returns the command line for this shop, for example for `['restore', NAME]`. */
  readonly commandOf: (words: Words) => string;
  /** Called before present data is set aside, and only if there is any. It throws to cancel. */
  readonly confirm: (replacement: Replacement) => Promise<void>;
  /** Called when all data is in place, before any server starts. */
  readonly onInstalled?: () => Promise<void>;
  /** Tells the operator the result. The operation ends when this returns. */
  readonly report: (restored: Restored) => Promise<void>;
}

/** All pods of a shop start at once, which takes minutes on two cores. */
export const startTimeoutMs = 600_000;

/** @param source a backup, or the name of a set of this shop */
export async function restore(
  site: RestoreSite,
  source: Backup | string,
  options: RestoreOptions,
): Promise<void> {
  await using _lock = await site.lock();
  const { progress } = options;
  const before = await site.readNote();
  let [note, outcome]: [RestoreNote | undefined, Restored['outcome']] = [before, 'kept'];
  if (before?.phase === 'announced' && source === before.aside) await site.cancel(source);
  else {
    const backup = typeof source === 'string' ? await openSet(site, source, options) : source;
    if (before !== undefined && (await isInPlace(site, before, backup))) outcome = 'continued';
    else [note, outcome] = [await replace(site, backup, before, options), 'replaced'];
    await site.start();
  }
  const running = await site.countOrders();
  const orders = outcome === 'kept' ? running : new Map(Object.entries(note?.orders ?? {}));
  requireOrders(orders, running);
  await finishHalfDone(site, progress);
  const names = [...(note?.earlier ?? []), note?.aside].filter((name) => name !== source);
  const all = await countSets(await findSets(site.volumes), progress);
  await options.report({ outcome, orders, all, own: all.filter(({ name }) => names.includes(name)) });
  await site.writeNote(undefined);
}

export function requireSet(
  sets: readonly AsideSet[],
  name: string,
  commandOf: RestoreOptions['commandOf'],
): AsideSet {
  const set = sets.find((one) => one.name === name);
  if (set !== undefined) return set;
  throw new Failure(`This shop has no set ${name}. To list its sets: ${commandOf(['aside'])}`);
}

async function openSet(site: RestoreSite, name: string, { commandOf }: RestoreOptions): Promise<Backup> {
  const set = requireSet(await findSets(site.volumes), name, commandOf);
  if (!set.isOfRestore)
    throw new Failure(
      `${name} has only the data of single servers, which a failover or \`evolve\` has set aside. \`restore\` needs a whole shop.`,
    );
  return { ...(await site.openSet(set)), name, id: name, createdAt: set.setAsideAt, isOwnSet: true };
}

/** True if an interrupted attempt has installed this backup, and no order has come since. */
async function isInPlace(site: RestoreSite, note: RestoreNote, { id }: Backup): Promise<boolean> {
  if (note.phase !== 'installed' || note.isReported === true || id === undefined || id !== note.backupId)
    return false;
  if (await site.isClosed()) return true;
  const present = await site.countOrders().catch(() => undefined);
  const databases = new Set([...Object.keys(note.orders), ...(present?.keys() ?? [])]);
  return present !== undefined && databases.values().every((name) => present.get(name) === note.orders[name]);
}

async function replace(
  site: RestoreSite,
  backup: Backup,
  before: RestoreNote | undefined,
  { progress, sources, commandOf, confirm, onInstalled }: RestoreOptions,
): Promise<RestoreNote> {
  const cleanUp = (): Promise<unknown> =>
    Promise.allSettled(site.volumes.map(({ shell, folder }) => removeUnpacked(shell, folder)));
  await cleanUp();
  try {
    const unpacked = await site.unpack(backup);
    const restored = joinCounts(unpacked.clusters.map(({ orders }) => orders));
    for (const notice of unpacked.clusters.flatMap(({ notices }) => notices)) progress.line(`! ${notice}`);
    const hasData = before?.phase !== 'moved' && (await site.hasData());
    if (hasData)
      await confirm({ backup, restored, present: await site.countOrders().catch(() => undefined) });
    const isNew = before === undefined || before.phase === 'installed';
    const sets = (await findSets(site.volumes)).map(({ name }) => name);
    const note: RestoreNote = {
      sources: [...sources],
      backupId: backup.id,
      orders: Object.fromEntries(restored),
      aside: isNew ? newSetName() : before.aside,
      earlier: [...(before?.earlier ?? []), ...(isNew && before ? [before.aside] : [])].filter((name) =>
        sets.includes(name),
      ),
      phase: isNew ? 'announced' : before.phase,
    };
    await site.writeNote(note);
    const wayBack =
      note.earlier[0] === undefined
        ? `To return to it: ${commandOf(['restore', note.aside])}`
        : `The data from before the interrupted restore stays in ${note.earlier[0]}.`;
    if (hasData) progress.line(`  The present data will be set aside as ${note.aside}. ${wayBack}`);
    progress.line('  The downtime begins now. If this command is interrupted, run it again.');
    await unpacked.replace(note);
    await site.writeNote({ ...note, phase: 'installed' });
    await onInstalled?.();
    return note;
  } finally {
    await cleanUp();
  }
}

/** The shop sells again by now, so it may have more orders than the backup. */
function requireOrders(restored: OrderCounts, running: OrderCounts): void {
  if ([...restored].every(([database, count]) => (running.get(database) ?? 0) >= count)) return;
  throw new Failure(
    `The backup has ${describeOrders(restored)}, but the running shop has ${describeOrders(running)}. Run the restore again.`,
  );
}

/** The data of a stopped shop can have half-done orders, whose customers will not retry. `verify` names any that stay. */
async function finishHalfDone(site: RestoreSite, progress: Progress): Promise<void> {
  const shop = await site.findRunning();
  if (!lacksCoordinator(shop.stage)) return;
  const gates = await shop.findGates();
  await using relays = new Relays(gates);
  await using halfDone = await HalfDoneOrders.open(shop, relays);
  const ids = await halfDone.list();
  if (ids.length === 0) return;
  const attempt = async (): Promise<boolean> => {
    const left = (await halfDone.list()).filter((id) => ids.includes(id));
    // A container that is still starting cannot run a relay.
    await halfDone.resume(left, () => false).catch(() => undefined);
    return left.length === 0;
  };
  await progress.step(
    `finish ${ids.length} half-done ${ids.length === 1 ? 'order' : 'orders'}`,
    () => waitFor(attempt, { timeoutMs: startTimeoutMs / 5, intervalMs: 500 }),
    (isDone) => isDone === true,
  );
}

/** Counts the orders of each set that has no count yet. A set that cannot be opened keeps an unknown count. */
export async function countSets(sets: readonly AsideSet[], progress: Progress): Promise<AsideSet[]> {
  const counted: AsideSet[] = [];
  for (const set of sets) {
    const orders =
      set.orders ??
      (await progress
        .step(`count the orders of ${set.name}`, () => countSet(set))
        .catch((error: Error) => {
          progress.line(`! ${error.message}`);
          return undefined;
        }));
    counted.push({ ...set, orders });
  }
  return counted;
}
