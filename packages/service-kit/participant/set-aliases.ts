import { hash } from 'node:crypto';
import type { Sql, Statement } from '#database/postgres/sql.js';
import type { BranchDatabase } from './branch-database.js';

/** PostgreSQL's limit, which suffices for 8 branches. */
const maxNameLength = 199;

/** The prepared transactions of this database under their full names, as a table with `name` and `prepared`. */
export const preparedByName = (schema: string): string => `(
  SELECT coalesce(name, gid) AS name, prepared FROM pg_prepared_xacts LEFT JOIN ${schema}.set_aliases ON alias = gid
  WHERE database = current_database()
) AS by_name`;

/**
 * A set whose name is too long for the server is prepared under an alias. A row with the full name is committed first,
 * and the set's own transaction deletes it. So the row stays visible and locked as long as the set is prepared.
 */
export class SetAliases {
  private readonly insert: Statement<never>;
  private readonly remove: Statement<unknown>;

  constructor(
    private readonly database: BranchDatabase,
    schema: string,
  ) {
    const table = `${schema}.set_aliases`;
    this.insert = {
      name: `${schema}-store-alias`,
      // Sets that were rolled back leave their rows behind.
      text: `
        WITH unused AS (
          DELETE FROM ${table} WHERE alias IN (
            SELECT alias FROM ${table} WHERE at < now() - interval '1 minute' AND alias <> $1 FOR UPDATE SKIP LOCKED)
        )
        INSERT INTO ${table} (alias, name) VALUES ($1, $2) ON CONFLICT DO NOTHING`,
    };
    this.remove = {
      name: `${schema}-claim-alias`,
      text: `DELETE FROM ${table} WHERE alias = $1 RETURNING 1`,
    };
  }

  /** The name under which the server knows a set. */
  onServer(name: string): string {
    return this.fits(name) ? name : `set:#${hash('sha256', name, 'base64url')}`;
  }

  /** Call this before the transaction of the set begins. */
  async store(name: string): Promise<void> {
    if (!this.fits(name)) await this.database.run(this.insert, [this.onServer(name), name]);
  }

  /** Call this in the transaction of the set. @throws Error if the set must not be prepared */
  async claim(transaction: Sql, name: string): Promise<undefined> {
    if (this.fits(name)) return;
    const rows = await transaction.run(this.remove, [this.onServer(name)]);
    if (rows.length === 0) throw new Error('The alias of a set expired before its vote');
  }

  private fits(name: string): boolean {
    return name.length <= (this.database.maxPreparedNameLength ?? maxNameLength);
  }
}
