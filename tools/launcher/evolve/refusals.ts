import { statfsSync } from 'node:fs';

import { shellWord } from '#bootstrap/shared/shell-word.mjs';
import { Failure } from '#client/failure.js';
import { waitFor } from '#client/wait-for.js';
import type { EvolveRequest } from '#contract/evolve.js';
import { sourcesOf } from '#database/evolve/moves.js';
import { findOpenTransactions, type OpenTransaction } from '#database/evolve/open-transactions.js';
import { findChangedColumns, restoreColumnsSql } from '#database/evolve/schema-objects.js';
import { clustersOf, publicPorts } from '../plan/plan.js';
import { findFreePorts, probePort } from '../system/ports.js';
import { refuseTooManyServers } from '../postgres/segment-budget.js';
import { chartFolder } from '../repository.js';
import { findShopUser } from '../state/shop-lock.js';
import type { ShopParts } from '../servers/shop-parts.js';
import { stateArgument } from '../state/state-folder.js';
import { readValues } from '../plan/topology.js';
import { servicesWithCanary } from '../plan/values/canaries.js';
import { describeTransactions } from './blocking-clients.js';
import { longTransactionMs } from './database-watch.js';
import { readEvolveRecord } from './evolve-record.js';
import { deleteOldCommand, findOldDatabases, openSuccessorCommand } from './old-databases.js';
import { dataOf, findSuccessor, isReadOnly, listData, switchCommand, upOptionsOf } from './opened-data.js';
import type { PlannedStep } from './plan-steps.js';
import { refuseUsedTargets } from './replaced-databases.js';
import { serverOf, ShopDatabases } from './shop-databases.js';
import { differencesFromStage, setOptionsOf } from './stage-values.js';

const bytesPerMb = 1024 * 1024;
/** The disk space that is reserved for the orders and logs that are written during the run. */
const reserveBytes = 200 * bytesPerMb;
/**
 * The disk space that each server needs for one byte of copied data: one byte for the copy itself, and temporarily
 * about two bytes of WAL.
 */
const bytesPerCopiedByte = 3;
const bytesPerNewServer = 60 * bytesPerMb;

/**
 * Checks that the shop can take these steps safely. Changes nothing.
 * @returns the database objects that the user has created, such as views, which the steps do not copy
 * @throws Failure with advice for the user, if a check fails
 */
export async function refuseUnsafeSteps(shop: ShopParts, steps: readonly PlannedStep[]): Promise<string[]> {
  const { site, current } = shop;
  const databases = new ShopDatabases(shop);
  refuseUnfinishedRun(shop);
  refuseNetworkFaults(shop, steps);
  refuseCanaries(shop, steps);
  if (await isReadOnly(databases, dataOf(current.values))) {
    const successor = findSuccessor(listData(site), current.values);
    const stage = successor === undefined ? 'a later stage' : `stage ${successor.stage}`;
    throw new Failure(
      `This stage shows old data, which has moved to ${stage}. Continue there:\n  ${openSuccessorCommand(shop)}`,
    );
  }
  for (const step of steps) await refuseUsedTargets(databases, step);
  for (const { from, to } of steps) await refuseTooManyServers(site.folders.dataFolder, from, to);
  await refuseFullDisk(shop, databases, steps);
  await refuseUsedPorts(shop, steps);
  const moving = steps.find(({ moves }) => moves.length > 0);
  if (moving === undefined) return [];
  await refuseChangedColumns(databases, moving);
  await refuseOpenTransactions(databases, sourcesOf(moving.moves));
  return databases.findOwnObjects(sourcesOf(moving.moves));
}

export function refuseUnfinishedRun({ site: { state, runOptions } }: ShopParts): void {
  const { run } = readEvolveRecord(state);
  if (run === undefined) return;
  throw new Failure(
    'An earlier `evolve` could not clean up. Restart the shop, which completes the clean-up, and then run this command again:\n' +
      `  ${switchCommand(state, { upOptions: `--stage ${run.stage}${runOptions}` })}`,
  );
}

export function refuseExternalServers({ site, current: { values } }: ShopParts): void {
  if (site.external === undefined) return;
  const plain = readValues(chartFolder, values.stage.number);
  // Choose the values for the suggested command. If only Redis is external, the shop's data is on the launcher's own
  // PostgreSQL servers. The command must then keep all values except the Redis values, to find that data.
  const own = site.external.hasDatabase ? plain : { ...values, redis: plain.redis };
  throw new Failure(
    'A shop with --external cannot evolve. The chart can: see docs/guide/kubernetes.md. To evolve a shop on servers of the launcher instead:\n' +
      `  ${switchCommand(site.state, { upOptions: upOptionsOf(own, site.runOptions) })}`,
  );
}

/**
 * Refuses two things that only an experiment may do, in its temporary shop: using the method that loses orders, and
 * evolving while a lab injects faults.
 */
export function refuseExperimentalRun(
  { site: { state } }: ShopParts,
  { to, method }: Pick<EvolveRequest, 'to' | 'method'>,
): void {
  if (method === 'unfenced')
    throw new Failure(
      'The method `unfenced` loses orders. Only an experiment may use it, in a shop of its own. Use the default method:\n' +
        `  npx tristate evolve${stateArgument(state.path)} --to ${to}`,
    );
  const user = findShopUser(state);
  if (user !== undefined && user.run !== 'load')
    throw new Failure(
      `\`${user.run}\` runs on this shop (process ${user.pid}). Wait for its end, or stop it:\n  kill -INT ${user.pid}`,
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
 * Refuses to evolve with a canary, because the result of the smoke test would depend on which version gets its orders.
 */
function refuseCanaries({ site }: ShopParts, steps: readonly PlannedStep[]): void {
  const [service] = steps.flatMap(({ from, to }) => [...servicesWithCanary(from), ...servicesWithCanary(to)]);
  if (service === undefined) return;
  throw new Failure(
    `A shop cannot evolve with a canary of ${service}. Do not pass a canary to \`evolve\`, and promote or roll back a running canary first:\n` +
      `  npx tristate release rollback${stateArgument(site.state.path)}`,
  );
}

function refuseNetworkFaults({ site, current }: ShopParts, steps: readonly PlannedStep[]): void {
  if (site.network === undefined && !steps.some(({ to }) => to.postgres.networkFaults)) return;
  const values = { ...current.values, postgres: { ...current.values.postgres, networkFaults: false } };
  throw new Failure(
    'A shop with --network-faults cannot evolve. Start it without that option, and do not give postgres.networkFaults to `evolve`:\n' +
      `  ${switchCommand(site.state, { upOptions: upOptionsOf(values, site.runOptions) })}`,
  );
}

async function refuseUsedPorts({ site, current }: ShopParts, steps: readonly PlannedStep[]): Promise<void> {
  const own = publicPorts(current.values, site.port);
  const findUsed = async (first: number): Promise<number | undefined> => {
    for (const port of new Set(steps.flatMap(({ to }) => publicPorts(to, first))))
      if (!own.includes(port) && (await probePort(port)) !== 'free') return port;
    return undefined;
  };
  const used = await findUsed(site.port);
  if (used === undefined) return;
  let other = site.port;
  while ((await findUsed(other)) !== undefined) [other = 0] = await findFreePorts(1);
  const runOptions = ` --port ${other}${site.runOptions.replace(/ --port \d+/, '')}`;
  throw new Failure(
    `The instances of stage 3 need port ${used}, which is in use. Free it, or start the shop with another --port:\n` +
      `  ${switchCommand(site.state, { upOptions: upOptionsOf(current.values, runOptions) })}`,
  );
}

async function refuseChangedColumns(databases: ShopDatabases, { moves }: PlannedStep): Promise<void> {
  const newShop = await databases.readNewShop();
  const changed: string[] = [];
  const commands: string[] = [];
  await databases.use(async (connections) => {
    for (const { context, from } of moves)
      for (const source of from) {
        changed.push(...(await findChangedColumns(connections, source, context, newShop.objects)));
        const statements = await restoreColumnsSql(connections, source, context, newShop);
        if (statements.length > 0) commands.push(databases.psqlCommand(source, statements.join('; ')));
      }
  });
  if (changed.length > 0)
    throw new Failure(
      `The copy needs the shop's columns as they were:\n  ${changed.join('\n  ')}\n` +
        `Give a renamed column its name back. To restore the others:\n  ${commands.join(' && ')}`,
    );
}

/**
 * Throws if a server of the source databases has a long-running transaction. Creating the copy's replication slot waits
 * for every transaction on that server that has written data. The shop's own transactions are short, so only
 * transactions that are still open after `longTransactionMs` are reported.
 */
async function refuseOpenTransactions(databases: ShopDatabases, sources: readonly string[]): Promise<void> {
  for (const cluster of databases.clustersOf(sources)) {
    const read = (): Promise<OpenTransaction[]> =>
      databases.use((connections) => findOpenTransactions(connections, serverOf(cluster)));
    let lasting = await read();
    const haveEnded = async (): Promise<boolean> => {
      lasting = (await read()).filter(({ id }) => lasting.some((one) => one.id === id));
      return lasting.length === 0;
    };
    if (await waitFor(haveEnded, { timeoutMs: longTransactionMs })) continue;
    throw new Failure(`The copy would have to wait for ${describeTransactions(databases, cluster, lasting)}`);
  }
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
  const neededFor = (some: readonly PlannedStep[]): number => {
    const sources = sourcesOf(some.flatMap(({ moves }) => moves));
    return neededBytes(some, {
      server: sum(sizes),
      data: sum(sizes.filter(({ name }) => sources.includes(name))),
    });
  };
  const { state, folders } = shop.site;
  const { bavail, bsize } = statfsSync(folders.dataFolder);
  const free = bavail * bsize;
  if (free >= neededFor(steps)) return;
  const inMb = (bytes: number): string => `${Math.round(bytes / bytesPerMb).toLocaleString('en-US')} MB`;
  const reachable = steps.findLast((_, index) => free >= neededFor(steps.slice(0, index + 1)))?.to;
  let advice = `Free some. To see how much is free:\n  df -h ${shellWord(folders.dataFolder)}`;
  if ((await findOldDatabases(shop)).length > 0)
    advice = `Free some, for example by deleting the databases of earlier steps:\n  ${deleteOldCommand(state)}`;
  else if (reachable !== undefined)
    advice =
      'Free some, or evolve only as far as the space allows:\n' +
      `  npx tristate evolve${stateArgument(state.path)} --to ${reachable.stage.number}${setOptionsOf(differencesFromStage(reachable))}`;
  throw new Failure(
    `These steps need about ${inMb(neededFor(steps))} of disk space, and ${folders.dataFolder} has ${inMb(free)}. ${advice}`,
  );
}

/**
 * Estimates the free disk space that the steps need.
 * @param bytes `server` is the size of all databases, which each new replica clones. `data` is the size of the
 * databases whose data moves.
 */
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
