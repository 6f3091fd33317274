import type { Database } from '#database/postgres/database.js';
import { PostgresAccounts } from '#services/account/adapters/accounts.js';
import { accountPattern, randomAccount } from '../limit/order-script.js';
import { recordOne } from '../limit/order-statements.js';
import { renderExecute, renderScript } from '../limit/pgbench-script.js';

/** pgbench script for a read: the statement of the shop, with random accounts. */
export async function renderSelectScript(): Promise<string> {
  const statement = await recordOne((sql) => {
    // Only `run` is needed, since the script never writes.
    const database = sql as unknown as Database;
    return new PostgresAccounts(database, sql).byId(accountPattern);
  });
  return renderScript([randomAccount], [statement], [renderExecute(statement)]);
}
