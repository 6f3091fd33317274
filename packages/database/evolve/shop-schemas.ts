import { contextNames } from '../config.js';
import type { Connections } from './connections.js';
import { describeObject, listObjects, type SchemaObject } from './schema-objects.js';
import { liftFences } from './write-fence.js';

/**
 * Drops the shop's schemas and their fence in a database that stays. The next migration creates them again. The caller
 * has checked that their rows are a copy, or those of a new shop.
 *
 * The cascade can reach a user's view or foreign key in any schema. So the objects before and after it are compared,
 * and the transaction is rolled back if anything is gone that a new shop does not have.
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
