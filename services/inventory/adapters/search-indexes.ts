import type { Database, Statement } from '#database/postgres/database.js';
import { changeSchema } from '#database/postgres/schema-change.js';
import type { Logger } from '#service-kit/logging/logger.js';

const missingIndexes: Statement<unknown> = {
  name: 'product-missing-indexes',
  text: `
    SELECT FROM unnest(ARRAY['products_in_order', 'products_by_characters', 'products_by_trigrams']) AS name
    WHERE to_regclass('inventory.' || name) IS NULL`,
};

/** Creates the indexes that the migration could not create, because of a lock or a missing extension. */
export async function createSearchIndexes(database: Database, logger: Logger): Promise<void> {
  if ((await database.run(missingIndexes, [])).length === 0) return;
  await changeSchema(
    database,
    {
      name: 'The creation of the search indexes',
      isNeeded: async (client) => (await client.query(missingIndexes.text)).rows.length > 0,
      apply: (client) => client.query('SELECT inventory.create_search_indexes()'),
    },
    logger,
  );
}
