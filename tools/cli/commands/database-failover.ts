import type { Command, Option } from 'commander';

import { describeWaiting } from '#client/cluster-notices.js';
import type { Cluster, DatabaseClient } from '#client/database-client.js';
import { Failure } from '#client/failure.js';
import { shortClusterName } from '#contract/database/cluster-names.js';
import { plainName } from '#input/names.js';
import { forceAtNextStart } from '#launcher/postgres/lost-primary.js';
import { readRunRecord } from '#launcher/state/run-record.js';
import { findStateFolder, type StateFolder } from '#launcher/state/state-folder.js';
import { isAlive } from '#launcher/system/process-table.js';
import { confirm } from '../confirm.js';
import { findShop } from '../find-shop.js';
import { addShopOptions, allOptions, printJson, type ShopOptions } from '../options.js';
import { withState } from '../suggested-state.js';

interface FailoverOptions extends ShopOptions {
  readonly cluster?: string;
  readonly to?: string;
  readonly force?: true;
  readonly yes?: true;
}

export function addFailover(database: Command, clusterOption: Option): void {
  addShopOptions(
    database
      .command('failover')
      .description(
        'promote a replica, also while the primary is healthy; returns when the new primary accepts writes',
      )
      .option('--to <server>', 'replica to promote (default: the one with the smallest lag)', plainName)
      .addOption(clusterOption)
      .option('--force', 'promote although confirmed orders may be lost; asks first, and deletes no data')
      .option('--yes', 'with --force: do not ask'),
  ).action((_: unknown, command: Command) => failOver(allOptions<FailoverOptions>(command)));
}

async function failOver(options: FailoverOptions): Promise<void> {
  const { to, force, json } = options;
  const stopped = force && findStoppedShop(options);
  if (stopped) {
    if (to === undefined) throw new Failure('The shop is stopped, so name the replica to promote with --to.');
    const epoch = await forceAtNextStart(stopped, to, (others) => confirmLoss(to, others, options));
    if (json) printJson({ epoch, primary: to, tookMs: 0 });
    else process.stdout.write(`The next start promotes ${to} in epoch ${epoch}.\n`);
    return;
  }
  const { control } = await findShop(options);
  const before = await findCluster(control.database, options);
  const database = control.database.of(before.name === '' ? undefined : before.name);
  const replicas = before.members.flatMap(({ name, role }) => (role === 'replica' ? name : []));
  if (replicas.length === 0) throw new Failure('No replica responds, so none can be promoted.');
  const awaited = before.waiting?.servers ?? [];
  if (awaited.length > 0) {
    if (!force)
      throw new Failure(
        withState(['No replica was promoted.', ...describeWaiting(before)].join('\n'), options),
      );
    const others = before.members.flatMap(({ name, role }) => (role === 'replica' ? [] : name));
    await confirmLoss(to ?? replicas.join(' or '), others, options);
  }
  // The confirmation covers only the state that was shown.
  const result = await database.failOver(to, awaited.length > 0 ? force : undefined);
  if (json) return printJson(result);
  const { epoch, primary, tookMs } = result;
  process.stdout.write(`${primary} is the primary of epoch ${epoch}. The promotion took ${tookMs} ms.\n`);
  if (awaited.length > 0)
    for (const notice of describeWaiting(await database.read()))
      process.stdout.write(`! ${withState(notice, options)}\n`);
}

function findStoppedShop({ url, state: path }: ShopOptions): StateFolder | undefined {
  const state = url === undefined ? findStateFolder(path) : undefined;
  const run = state && readRunRecord(state);
  return run !== undefined && [run.launcher, ...run.processes].some(isAlive) ? undefined : state;
}

async function findCluster(database: DatabaseClient, options: FailoverOptions): Promise<Cluster> {
  const { cluster, to } = options;
  if (cluster !== undefined) return database.of(cluster).read();
  const all = await database.readAll();
  const found =
    all.length === 1 ? all[0] : all.find(({ members }) => members.some(({ name }) => name === to));
  if (found !== undefined) return found;
  if (to !== undefined)
    throw new Failure(
      `${to} does not exist. ${withState('`tristate database` lists the servers.', options)}`,
    );
  const names = all.map(({ name }) => shortClusterName(name));
  throw new Failure(
    `Each database has a cluster of its own. Choose one with --cluster: ${names.join(', ')}.`,
  );
}

/** @throws Failure unless the operator agrees */
async function confirmLoss(
  target: string,
  others: readonly string[],
  { yes }: FailoverOptions,
): Promise<void> {
  process.stderr.write(
    `! This promotes ${target} without ${others.join(' and ')}. Every order, payment and account that ${target} has not ` +
      'received is lost to the shop, also if it was confirmed. That is all that was written while it was down or cut off.\n' +
      '! If one of the other servers returns with its data, that data is set aside, and not deleted.\n',
  );
  await confirm(yes, 'accept this loss', 'Nothing was promoted.');
}
