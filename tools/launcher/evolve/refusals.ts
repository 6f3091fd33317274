import { statfsSync } from 'node:fs';

import { Failure } from '#client/failure.js';
import { waitFor } from '#client/wait-for.js';
import { sourcesOf, targetsOf } from '#database/evolve/moves.js';
import { findOpenTransactions, type OpenTransaction } from '#database/evolve/open-transactions.js';
import { findChangedColumns } from '#database/evolve/schema-objects.js';
import { isOrderDatabase } from '../existing-data.js';
import { clustersOf, publicPorts } from '../plan.js';
import { probePort } from '../ports.js';
import { chartFolder } from '../repository.js';
import type { ShopParts } from '../shop-parts.js';
import { stateArgument } from '../state-folder.js';
import { readValues } from '../topology.js';
import { longTransactionMs } from './database-watch.js';
import { readEvolveRecord } from './evolve-record.js';
import { dataOf, findSuccessor, isReadOnly, listData, switchCommand, upOptionsOf } from './opened-data.js';
import type { PlannedStep } from './plan-steps.js';
import { serverOf, ShopDatabases } from './shop-databases.js';

const bytesPerMb = 1024 * 1024;
/** Room for the orders and logs that arrive during the run. */
const reserveBytes = 200 * bytesPerMb;
/** Each server stores a copy, and for a while also its log, which is about twice as large. */
const bytesPerCopiedByte = 3;
const bytesPerNewServer = 60 * bytesPerMb;

/**
 * Changes nothing.
 * @returns the user's own objects, which the steps leave behind
 * @throws Failure with the way forward, if the shop cannot take these steps
 */
export async function refuseUnsafeSteps(shop: ShopParts, steps: readonly PlannedStep[]): Promise<string[]> {
  const { site, current } = shop;
  const databases = new ShopDatabases(shop);
  refuseUnfinishedRun(shop);
  if (site.network !== undefined || steps.some(({ to }) => to.postgres.networkFaults))
    throw new Failure('A shop with --network-faults cannot evolve. Start it without that option.');
  if (await isReadOnly(databases, dataOf(current.values))) {
    const successor = findSuccessor(listData(shop.site), current.values);
    throw new Failure(
      successor === undefined
        ? 'This stage shows old data, which is read-only. Start the stage to which it has moved.'
        : `This stage shows old data, which has moved to stage ${successor.stage}. Continue there:\n  ${switchCommand(site.state, successor)}`,
    );
  }
  for (const step of steps)
    await databases.visit(findReplaced(databases, step), () => refuseUsedTargets(shop, databases, step));
  await refuseFullDisk(shop, databases, steps);
  const own = publicPorts(current.values, site.port);
  for (const port of new Set(steps.flatMap(({ to }) => publicPorts(to, site.port))))
    if (!own.includes(port) && (await probePort(port)) !== 'free')
      throw new Failure(
        `The instances of stage 3 need port ${port}, which is in use. Free it, or start the shop with another --port.`,
      );
  const moving = steps.find(({ moves }) => moves.length > 0);
  if (moving === undefined) return [];
  await refuseChangedColumns(databases, moving);
  await refuseOpenTransactions(databases, sourcesOf(moving.moves));
  return databases.findOwnObjects(sourcesOf(moving.moves));
}

export function refuseUnfinishedRun({ site: { state } }: ShopParts): void {
  if (readEvolveRecord(state).run === undefined) return;
  throw new Failure(
    `An earlier \`evolve\` could not clean up. Run \`npx tristate down${stateArgument(state.path)}\`, and then this command again.`,
  );
}

export function refuseLowerStage(shop: ShopParts, to: number): never {
  const { state, runOptions } = shop.site;
  const [first] = dataOf(readValues(chartFolder, to));
  const recorded = listData(shop.site).find(({ databases }) => databases[0] === first);
  const upOptions = recorded?.stage === to ? recorded.upOptions : `--stage ${to}${runOptions}`;
  throw new Failure(
    `The shop is at stage ${shop.current.values.stage.number}, and evolves only to later stages. To open the data that stage ${to} has:\n` +
      `  ${switchCommand(state, { upOptions })}`,
  );
}

/**
 * The databases that a step drops, to begin with empty ones: its targets, shards of another number, and databases that
 * lie in a cluster of the other layout.
 */
export function findReplaced(databases: ShopDatabases, { from, to, moves }: PlannedStep): string[] {
  const inUse = clustersOf(from).flatMap((cluster) => cluster.databases);
  const misplaced = clustersOf(to).flatMap(({ name, databases: names }) =>
    names.filter((database) => databases.known.includes(database) && databases.clusterOf(database) !== name),
  );
  const movesOrders = moves.some(({ context }) => context === 'orders');
  const shards = databases.known.filter((name) => movesOrders && isOrderDatabase(to, name));
  return [...new Set([...targetsOf(moves), ...shards, ...misplaced])].filter((name) => !inUse.includes(name));
}

/** The clusters of `findReplaced` must run. */
export async function refuseUsedTargets(
  shop: ShopParts,
  databases: ShopDatabases,
  step: PlannedStep,
): Promise<void> {
  const { state, runOptions } = shop.site;
  const replaced = await databases.existing(findReplaced(databases, step));
  const data = await databases.findCustomerData(replaced);
  const ofShop = replaced.filter(
    (name) => targetsOf(step.moves).includes(name) || isOrderDatabase(step.to, name),
  );
  const found = data.length > 0 ? data : await databases.findOwnObjects(ofShop);
  if (found.length === 0) return;
  const what = data.length > 0 ? "customers' data" : 'objects';
  const reason = `Stage ${step.to.stage.number} has ${what} of its own: ${found.join(', ')}. \`evolve\` overwrites nothing.`;
  if (await isReadOnly(databases, replaced))
    throw new Failure(
      `${reason}\nThese databases are old: their data has moved to a later stage. To delete them:\n` +
        `  npx tristate evolve${stateArgument(state.path)} --delete-old`,
    );
  const recorded = listData(shop.site).find((one) => one.databases.some((name) => replaced.includes(name)));
  throw new Failure(
    `${reason}\nTo open that data:\n  ${switchCommand(state, recorded ?? { upOptions: upOptionsOf(step.to, runOptions) })}\n` +
      'To evolve a shop, start a new one in another --state.',
  );
}

async function refuseChangedColumns(databases: ShopDatabases, { moves }: PlannedStep): Promise<void> {
  const { objects } = await databases.readNewShop();
  const changed: string[] = [];
  for (const { context, from } of moves)
    for (const source of from)
      changed.push(
        ...(await databases.use((connections) => findChangedColumns(connections, source, context, objects))),
      );
  if (changed.length > 0)
    throw new Failure(`The copy needs the shop's columns as they were:\n  ${changed.join('\n  ')}`);
}

/** The slot of a copy waits for every transaction of its server that has written. The shop's own end within moments. */
async function refuseOpenTransactions(databases: ShopDatabases, sources: readonly string[]): Promise<void> {
  const open = await databases.use(async (connections) => {
    const read = async (): Promise<OpenTransaction[]> => {
      const servers = databases.clustersOf(sources).map(serverOf);
      return (await Promise.all(servers.map((server) => findOpenTransactions(connections, server)))).flat();
    };
    let lasting = await read();
    const haveEnded = async (): Promise<boolean> => {
      lasting = (await read()).filter(({ id }) => lasting.some((one) => one.id === id));
      return lasting.length === 0;
    };
    await waitFor(haveEnded, { timeoutMs: longTransactionMs });
    return lasting;
  });
  if (open.length > 0)
    throw new Failure(
      `The copy would have to wait for these open transactions:\n  ${open.map(({ description }) => description).join('\n  ')}`,
    );
}

async function refuseFullDisk(
  shop: ShopParts,
  databases: ShopDatabases,
  steps: readonly PlannedStep[],
): Promise<void> {
  const text = `SELECT datname AS name, pg_database_size(oid)::float8 AS bytes FROM pg_database`;
  const sizes: { name: string; bytes: number }[] = [];
  for (const { name } of shop.current.plan.clusters)
    sizes.push(...(await databases.query<{ name: string; bytes: number }>(serverOf(name), text)));
  const sum = (list: typeof sizes): number => list.reduce((total, { bytes }) => total + bytes, 0);
  const sources = sourcesOf(steps.flatMap(({ moves }) => moves));
  const needed = neededBytes(steps, {
    server: sum(sizes),
    data: sum(sizes.filter(({ name }) => sources.includes(name))),
  });
  const { dataFolder } = shop.site.folders;
  const { bavail, bsize } = statfsSync(dataFolder);
  const inMb = (bytes: number): string => `${Math.round(bytes / bytesPerMb).toLocaleString('en-US')} MB`;
  if (bavail * bsize < needed)
    throw new Failure(
      `These steps need about ${inMb(needed)} of disk space, and ${dataFolder} has ${inMb(bavail * bsize)}. ` +
        'Free some, or evolve to an earlier stage. `npx tristate evolve --delete-old` deletes the databases of earlier steps.',
    );
}

/** @param bytes size of all databases of one server, and of those whose data moves */
export function neededBytes(steps: readonly PlannedStep[], bytes: { server: number; data: number }): number {
  return steps.reduce((sum, { from, to, moves }) => {
    const clones = (to.postgres.replicas - from.postgres.replicas) * bytes.server;
    const known = clustersOf(from).map(({ name }) => name);
    const servers =
      clustersOf(to).filter(({ name }) => !known.includes(name)).length * (1 + to.postgres.replicas);
    return (
      sum +
      clones +
      servers * bytesPerNewServer +
      (moves.length === 0 ? 0 : (1 + to.postgres.replicas) * bytesPerCopiedByte * bytes.data)
    );
  }, reserveBytes);
}
