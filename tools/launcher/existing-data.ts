import { mkdtempSync, readdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';

import { Failure } from '#client/failure.js';
import { addedServices } from './values/declared-services.js';
import type { Values } from './values/values.js';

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
  const isOfOrders = (name: string): boolean =>
    new RegExp(`^${values.services.order.database}(_\\d)?$`).test(name);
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
 * The members of a store know each other, and fewer of them would have no majority. So a store of another size begins
 * empty. It gets the record of the database cluster from its file.
 * @returns notices
 */
export function setAsideResizedStore(dataFolder: string, replicas: number): string[] {
  const members = readdirSync(dataFolder).filter((name) => /^store-\d$/.test(name));
  const highest = Math.max(0, ...members.map((name) => Number(name.at(-1))));
  // All sizes are odd. The last member may have lost its folder.
  const size = highest % 2 === 0 ? highest + 1 : highest;
  if (replicas === 0 || members.length === 0 || size === replicas) return [];
  const aside = mkdtempSync(join(dataFolder, 'former-store-'));
  for (const name of members) renameSync(join(dataFolder, name), join(aside, name));
  return [
    `store.replicas changed from ${size} to ${replicas}, so the store begins empty: strategies, weights and settings return to the values. Its former data is in ${aside}.`,
  ];
}
