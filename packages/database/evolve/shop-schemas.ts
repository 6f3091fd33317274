import { contextNames } from '../config.js';
import type { Connections } from './connections.js';
import { describeObject, listObjects, type SchemaObject } from './schema-objects.js';
import { liftFences } from './write-fence.js';

/**
 * Drops the shop's schemas and their write fence, but keeps the database. The next migration creates the schemas again.
 * The caller must have checked that the schemas contain only copied rows or the seed data of a new shop.
 *
 * `DROP SCHEMA … CASCADE` can also drop a user's view or foreign key in any other schema. So this function compares the
 * objects before and after the drop. If an object that is not part of a new shop has disappeared, it rolls the
 * transaction back, and returns without an error.
 */
export async function dropShopSchemas(
  connections: Connections,
  database: string,
  ofNewShop: readonly SchemaObject[],
): Promise<void> {
  await connections.query(database, 'BEGIN');
  const before = await listObjects(connections, database);
  await liftFences(connections, [database]);
  await connections.query(database, `DROP SCHEMA IF EXISTS ${contextNames.join(', ')} CASCADE`);
  const expected = new Set([...(await listObjects(connections, database)), ...ofNewShop].map(describeObject));
  const losesNothing = before.every((one) => expected.has(describeObject(one)));
  await connections.query(database, losesNothing ? 'COMMIT' : 'ROLLBACK');
}
