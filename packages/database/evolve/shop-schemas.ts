import { contextNames } from '../config.js';
import type { Connections } from './connections.js';
import { describeObject, listObjects, type SchemaObject } from './schema-objects.js';
import { removeWriteBlocks } from './write-block.js';

/**
 * Drops the shop's schemas and their write block, but keeps the database. The next migration creates the schemas again.
 * The caller must have checked that the schemas contain only copied rows or the seed data of a new shop.
 *
 * `DROP SCHEMA … CASCADE` can also drop a user's view or foreign key in any other schema. So this function compares the
 * objects before and after the drop. If an object that is not part of a new shop has disappeared, it rolls the
 * transaction back.
 * @returns a sentence that names the kept schemas and the user's objects; empty if the schemas were dropped
 */
export async function dropShopSchemas(
  connections: Connections,
  database: string,
  ofNewShop: readonly SchemaObject[],
): Promise<string[]> {
  await connections.query(database, 'BEGIN');
  const before = await listObjects(connections, database);
  await removeWriteBlocks(connections, [database]);
  await connections.query(database, `DROP SCHEMA IF EXISTS ${contextNames.join(', ')} CASCADE`);
  const expected = new Set([...(await listObjects(connections, database)), ...ofNewShop].map(describeObject));
  const lost = before.filter((one) => !expected.has(describeObject(one)));
  await connections.query(database, lost.length === 0 ? 'COMMIT' : 'ROLLBACK');
  if (lost.length === 0) return [];
  // If a whole table would be dropped, the message names only the table, and not its columns and indexes.
  const named = lost.filter(({ parent }) => !lost.some(({ name }) => name === parent));
  return [
    `Kept the shop's schemas in ${database}, because dropping them would also drop ${named.map(describeObject).join(', ')}.`,
  ];
}
