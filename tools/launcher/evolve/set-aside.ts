/**
 * `evolve --set-aside` renames a database, or moves a cluster, that the deletion guard refuses to delete. This frees
 * the name without deleting any data.
 */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import pg from 'pg';

import { Failure } from '#client/failure.js';
import { serverName } from '#contract/database/cluster-names.js';
import { contextNames } from '#database/config.js';
import { removeWriteBlocks } from '#database/evolve/write-block.js';
import { clusterDatabase } from '#database/postgres/replication-names.js';
import { moveAside } from '../postgres/server-folder.js';
import { stateArgument, type StateFolder } from '../state/state-folder.js';
import { refusePreparedTransactions } from './blocking-clients.js';
import { dataOf } from './opened-data.js';
import { serverOf, type ShopDatabases } from './shop-databases.js';

/** The databases that every cluster needs. */
const builtIn = ['postgres', 'template0', 'template1', clusterDatabase];

export function setAsideCommand({ path }: StateFolder, names: readonly string[]): string {
  return `npx tristate evolve${stateArgument(path)} --set-aside ${names.join(',')}`;
}

/**
 * Renames the named databases, and moves the folders of the named clusters.
 * @param names names of databases, or of clusters such as `account-postgres`
 * @returns a sentence for each name, which tells where its data is now
 * @throws Failure before anything changes, if a name is unknown or belongs to the running stage
 */
export function setAside(databases: ShopDatabases, names: readonly string[]): Promise<string[]> {
  const { site, current } = databases.shop;
  const { values, plan } = current;
  const clusters = databases.clusters.filter((cluster) => names.includes(serverName(cluster)));
  const asked = names.filter((name) => !databases.clusters.some((cluster) => serverName(cluster) === name));
  const needed = [...builtIn, ...dataOf(values), ...plan.clusters.map(({ name }) => serverName(name))];
  return databases.visit(asked, async () => {
    const existing = await databases.existing(asked);
    const movable = [...existing, ...clusters.map(serverName)].filter((name) => !needed.includes(name));
    const wrong = names.find((name) => !movable.includes(name));
    if (wrong !== undefined) {
      const reason = needed.includes(wrong)
        ? `stage ${values.stage.number} needs ${wrong}`
        : `no database or cluster has the name ${wrong}`;
      const advice =
        movable.length > 0
          ? `To set only the others aside:\n  ${setAsideCommand(site.state, movable)}`
          : `To see whether anything is in the way of a step:\n  npx tristate evolve${stateArgument(site.state.path)} --to 10 --dry-run`;
      throw new Failure(`Nothing was set aside, because ${reason}. ${advice}`);
    }
    await refusePreparedTransactions(databases, existing);
    const lines: string[] = [];
    for (const name of existing)
      lines.push(await (plan.databases.includes(name) ? renameSchemas : renameDatabase)(databases, name));
    for (const cluster of clusters) lines.push(await moveCluster(databases, cluster));
    return lines;
  });
}

async function renameDatabase(databases: ShopDatabases, name: string): Promise<string> {
  const server = serverOf(databases.clusterOf(name));
  const taken = await databases.query<{ name: string }>(server, 'SELECT datname AS name FROM pg_database');
  const aside = findFreeName(name, taken);
  const sessions = 'SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = $1';
  await databases.query(server, sessions, [name]);
  await databases.query(
    server,
    `ALTER DATABASE ${pg.escapeIdentifier(name)} RENAME TO ${pg.escapeIdentifier(aside)}`,
  );
  databases.forget(name);
  return `The database ${name} is now ${aside}, in the cluster ${serverName(databases.clusterOf(name))}.`;
}

/** Renames only the shop's schemas. The database keeps its name, because a user-added service uses it. */
function renameSchemas(databases: ShopDatabases, database: string): Promise<string> {
  return databases.use(async (connections) => {
    const text = 'SELECT nspname AS name FROM pg_namespace';
    const taken = await connections.query<{ name: string }>(database, text);
    const renamed: string[] = [];
    await connections.query(database, 'BEGIN');
    await removeWriteBlocks(connections, [database]);
    for (const schema of contextNames.filter((one) => taken.some(({ name }) => name === one))) {
      const aside = findFreeName(schema, taken);
      await connections.query(database, `ALTER SCHEMA ${schema} RENAME TO ${aside}`);
      renamed.push(aside);
    }
    await connections.query(database, 'COMMIT');
    return renamed.length === 0
      ? `The database ${database} stays as it is: a service uses it, and it has no accounts, products or orders.`
      : `The shop's tables in the database ${database} are now in the schema ${renamed.join(', ')}.`;
  });
}

async function moveCluster(databases: ShopDatabases, cluster: string): Promise<string> {
  const stored = databases.stored.filter((name) => databases.clusterOf(name) === cluster);
  await databases.stop(cluster);
  const { record: recordPath, folders } = databases.filesOf(cluster);
  const aside = moveAside(folders);
  // Keep the cluster record with the folders, because it tells which folder is the primary's. Copy it instead of
  // renaming it, because the data folder may be on another disk.
  if (existsSync(recordPath)) writeFileSync(join(aside, basename(recordPath)), readFileSync(recordPath));
  rmSync(recordPath, { force: true });
  for (const name of stored) databases.forget(name);
  return `The data folders of the cluster ${serverName(cluster)} are now in ${aside}.`;
}

function findFreeName(name: string, taken: readonly { readonly name: string }[]): string {
  let number = 1;
  while (taken.some((one) => one.name === `${name}_aside_${number}`)) number += 1;
  return `${name}_aside_${number}`;
}
