import { setTimeout as delay } from 'node:timers/promises';
import { Argument, Option, type Command } from 'commander';

import { failoverModes, synchronousModes } from '#contract/choices.js';
import { plainName } from '#input/names.js';
import { clustersTable } from '../reports/cluster-table.js';
import type { Cluster, DatabaseClient, SynchronousMode } from '#client/database-client.js';
import { findShop } from '../find-shop.js';
import { addShopOptions, allOptions, printJson, type ShopOptions } from '../options.js';
import { addFailover } from './database-failover.js';
import { stateArgument } from '#launcher/state/state-folder.js';

const watchMs = 500;
const clearScreen = '\u001b[2J\u001b[H';

interface DatabaseOptions extends ShopOptions {
  readonly cluster?: string;
}

const clusterOption = (byDefault: string): Option =>
  new Option(
    '--cluster <name>',
    `with postgres.layout=separate: one cluster, such as account (${byDefault})`,
  ).argParser(plainName);

export function addDatabase(program: Command): void {
  const database = addShopOptions(
    program
      .command('database')
      .description('show the database servers: the primary, the lag of each replica, the last promotions')
      .addOption(clusterOption('default: all'))
      .option('--watch', 'repeat until Ctrl-C'),
  ).action(show);
  addFailover(database, clusterOption('default: that of --to'));
  addShopOptions(
    database
      .command('mode')
      .addArgument(
        new Argument('<mode>', 'promote a replica by itself, or by command').choices(failoverModes),
      )
      .description('select automatic (hot) or manual (cold) promotion of a replica')
      .addOption(clusterOption('default: all')),
  ).action(async (mode: Cluster['mode'], _: unknown, command: Command) => {
    const options = allOptions<DatabaseOptions>(command);
    await (await findDatabase(options)).setMode(mode);
    if (options.json) printJson({ mode });
    else process.stdout.write(`Failover${ofCluster(options)} is now ${mode}.\n`);
  });
  addShopOptions(
    database
      .command('synchronous')
      .addArgument(
        new Argument('<mode>', 'no replica, one that has it on disk, one that shows it').choices(
          synchronousModes,
        ),
      )
      .description(
        'select the confirmation that each write needs from a replica; returns when it is in force',
      )
      .addOption(clusterOption('default: all')),
  ).action(async (synchronous: SynchronousMode, _: unknown, command: Command) => {
    const options = allOptions<DatabaseOptions>(command);
    await (await findDatabase(options)).setSynchronous(synchronous);
    if (options.json) printJson({ synchronous });
    else process.stdout.write(`Writes${ofCluster(options)} now wait for ${waitsFor(synchronous)}.\n`);
  });
}

async function findDatabase(options: DatabaseOptions): Promise<DatabaseClient> {
  return (await findShop(options)).control.database.of(options.cluster);
}

const ofCluster = ({ cluster }: DatabaseOptions): string => (cluster === undefined ? '' : ` of ${cluster}`);

async function show(options: DatabaseOptions & { readonly watch?: true }): Promise<void> {
  const { json, watch, cluster } = options;
  const { database } = (await findShop(options)).control;
  for (;;) {
    const clusters = cluster === undefined ? await database.readAll() : [await database.of(cluster).read()];
    if (json) printJson(clusters.length === 1 ? clusters[0] : { clusters });
    else
      process.stdout.write(
        `${watch ? clearScreen : ''}${clustersTable(clusters, stateArgument(options.state))}`,
      );
    if (!watch) return;
    await delay(watchMs);
  }
}

function waitsFor(synchronous: string): string {
  if (synchronous === 'none') return 'no replica, so a failover can lose confirmed orders';
  return synchronous === 'flush' ? 'a replica that has them on disk' : 'a replica that shows them';
}
