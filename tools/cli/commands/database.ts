import { setTimeout as delay } from 'node:timers/promises';
import { Argument, type Command } from 'commander';

import { failoverModes, synchronousModes } from '#contract/choices.js';
import { plainName } from '#input/names.js';
import { clusterTable } from '../reports/cluster-table.js';
import type { Cluster, SynchronousMode } from '#client/database-client.js';
import { findShop } from '../find-shop.js';
import { addShopOptions, allOptions, printJson, type ShopOptions } from '../options.js';

const watchMs = 500;
const clearScreen = '\u001b[2J\u001b[H';

export function addDatabase(program: Command): void {
  const database = addShopOptions(
    program
      .command('database')
      .description('show the database servers: the primary, the lag of each replica, the last promotions')
      .option('--watch', 'repeat until Ctrl-C'),
  ).action(show);
  addFailover(database);
  addShopOptions(
    database
      .command('mode')
      .addArgument(
        new Argument('<mode>', 'promote a replica by itself, or by command').choices(failoverModes),
      )
      .description('select automatic (hot) or manual (cold) promotion of a replica'),
  ).action(async (mode: Cluster['mode'], _: unknown, command: Command) => {
    const options = allOptions<ShopOptions>(command);
    const { control } = await findShop(options);
    await control.database.setMode(mode);
    if (options.json) printJson({ mode });
    else process.stdout.write(`Failover is now ${mode}.\n`);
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
      ),
  ).action(async (synchronous: SynchronousMode, _: unknown, command: Command) => {
    const options = allOptions<ShopOptions>(command);
    const { control } = await findShop(options);
    await control.database.setSynchronous(synchronous);
    if (options.json) printJson({ synchronous });
    else process.stdout.write(`Writes now wait for ${waitsFor(synchronous)}.\n`);
  });
}

function addFailover(database: Command): void {
  addShopOptions(
    database
      .command('failover')
      .description(
        'promote a replica, also while the primary is healthy; returns when the new primary accepts writes',
      )
      .option('--to <server>', 'replica to promote (default: the one with the smallest lag)', plainName),
  ).action(async ({ to }: { to?: string }, command: Command) => {
    const options = allOptions<ShopOptions>(command);
    const { control } = await findShop(options);
    const result = await control.database.failOver(to);
    const { epoch, primary, tookMs } = result;
    if (options.json) printJson(result);
    else
      process.stdout.write(`${primary} is the primary of epoch ${epoch}. The promotion took ${tookMs} ms.\n`);
  });
}

async function show(options: ShopOptions & { readonly watch?: true }): Promise<void> {
  const { json, watch } = options;
  const { database } = (await findShop(options)).control;
  for (;;) {
    const cluster = await database.read();
    if (json) printJson(cluster);
    else process.stdout.write(`${watch ? clearScreen : ''}${clusterTable(cluster)}`);
    if (!watch) return;
    await delay(watchMs);
  }
}

function waitsFor(synchronous: string): string {
  if (synchronous === 'none') return 'no replica';
  return synchronous === 'flush' ? 'a replica that has them on disk' : 'a replica that shows them';
}
