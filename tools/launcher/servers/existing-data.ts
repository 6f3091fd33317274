import { existsSync, mkdtempSync, readdirSync, renameSync, rmdirSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { Failure } from '#client/failure.js';
import { clusterOfDatabase, clusterOfMember, sharedCluster } from '#contract/database/cluster-names.js';
import type { ExternalServers } from './external-servers.js';
import { clustersOf } from '../plan/plan.js';
import { existingRoles } from '../postgres/roles.js';
import { dataFolderOf, type StateFolder } from '../state/state-folder.js';
import { addedServices } from '../plan/values/declared-services.js';
import { layoutOf } from '../plan/values/layout.js';
import type { Values } from '../plan/values/values.js';

/** Whether a database has the orders of this stage, with any number of shards. */
export function isOrderDatabase({ services }: Values, name: string): boolean {
  return new RegExp(`^${services.order.database}(_\\d)?$`).test(name);
}

/**
 * Compares a topology with the data of earlier runs. It only reads files, so it is safe to call while a shop is still
 * serving traffic.
 * @returns notices to show to the user
 * @throws Failure if a shop with this topology would not find the existing data
 */
export function checkExistingData(
  values: Values,
  state: StateFolder,
  external: ExternalServers | undefined,
): string[] {
  const existing = existingRoles(state);
  const dataFolder = dataFolderOf(state);
  if (!external?.hasDatabase && existsSync(dataFolder)) refuseOtherLayout(values, dataFolder, existing);
  const planned = clustersOf(values).flatMap(({ databases }) => databases);
  return checkDatabases(values, planned, existing);
}

/**
 * Compares the databases of a topology with those of earlier runs.
 * @returns notices
 * @throws Failure if the shop would look for existing orders in the wrong shard
 */
export function checkDatabases(
  values: Values,
  planned: readonly string[],
  existing: readonly string[],
): string[] {
  const isOfOrders = (name: string): boolean => isOrderDatabase(values, name);
  const wanted = planned.filter(isOfOrders).length;
  const found = existing.filter(isOfOrders).length;
  if (wanted > 0 && found > 0 && wanted !== found)
    throw new Failure(
      `postgres.orderShards is ${wanted}, but the existing data was written with ${found}, and orders do not move between shards. ` +
        `Use --set postgres.orderShards=${found}, or start a new shop with another --state.`,
    );
  const kept = planned.filter((name) => existing.includes(name));
  // `verify` expects nothing of an added service for earlier orders.
  const ofAddedServices = addedServices(values).map(([, { database }]) => database);
  const added = planned.filter((name) => !existing.includes(name) && !ofAddedServices.includes(name));
  if (kept.length === 0 || added.length === 0) return [];
  return [
    `New databases (${added.join(', ')}) join existing ones (${kept.join(', ')}). No data is copied, so \`verify\` may find differences between them.`,
  ];
}

/**
 * Servers of one layout cannot see the databases of the other, and would create them again without any data.
 * @param existing the databases of earlier runs
 * @throws Failure if a database of this stage lies in a cluster of the other layout
 */
export function refuseOtherLayout(values: Values, dataFolder: string, existing: readonly string[]): void {
  const folders = readdirSync(dataFolder).filter((name) => /(^|-)postgres(-\d+)?$/.test(name));
  const withData = new Set(folders.map(clusterOfMember));
  const hasOwnCluster = (database: string): boolean => withData.has(clusterOfDatabase(database));
  const isInSharedCluster = (database: string): boolean =>
    withData.has(sharedCluster) && existing.includes(database) && !hasOwnCluster(database);
  const layout = layoutOf(values);
  const elsewhere = clustersOf(values)
    .flatMap(({ databases }) => databases)
    .filter(layout === 'shared' ? hasOwnCluster : isInSharedCluster);
  if (elsewhere.length === 0) return;
  const other = layout === 'shared' ? 'separate' : 'shared';
  throw new Failure(
    `postgres.layout is ${layout}, but the existing data (${elsewhere.join(', ')}) was written with ${other}, and does not move between layouts. ` +
      `Use --set postgres.layout=${other}, or start a new shop with another --state.`,
  );
}

/**
 * The members of a store know each other, and fewer of them would have no majority. So a store of another size begins
 * empty. It gets the record of the database cluster from its file.
 * @returns notices
 */
export function setAsideResizedStore(dataFolder: string, replicas: number): string[] {
  const members = listStoreMembers(dataFolder);
  const highest = Math.max(0, ...members.map((name) => Number(name.at(-1))));
  // All sizes are odd. The last member may have lost its folder.
  const size = highest % 2 === 0 ? highest + 1 : highest;
  if (replicas === 0 || members.length === 0 || size === replicas) return [];
  const aside = setStoreAside(dataFolder);
  return [
    `store.replicas changed from ${size} to ${replicas}, so the store begins empty: strategies, weights and settings return to the values. Its former data is in ${aside}.`,
  ];
}

const listStoreMembers = (folder: string): string[] =>
  readdirSync(folder).filter((name) => /^store-\d$/.test(name));

/** @returns the folder that now has the members of the stopped store, or undefined without a store */
export function setStoreAside(dataFolder: string): string | undefined {
  const members = listStoreMembers(dataFolder);
  if (members.length === 0) return undefined;
  const aside = mkdtempSync(join(dataFolder, 'former-store-'));
  for (const name of members) renameSync(join(dataFolder, name), join(aside, name));
  return aside;
}

/** Undoes `setStoreAside`. A store that has started meanwhile is set aside in turn. */
export function returnStore(aside: string): void {
  setStoreAside(dirname(aside));
  for (const name of listStoreMembers(aside)) renameSync(join(aside, name), join(dirname(aside), name));
  rmdirSync(aside);
}
