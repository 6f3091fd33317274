import { setTimeout as delay } from 'node:timers/promises';
import type pg from 'pg';
import { requiredSettings } from '../postgres/session-settings.js';
import { hasSqlState, sqlState } from '../postgres/sql-state.js';

/** Opens a connection to a database, on the primary of its cluster. */
export type Connect = (database: string) => Promise<pg.Client>;

/** How long a statement may wait for a lock, or for another transaction to end. */
export const lockTimeoutMs = 10_000;
/** How long `close` waits. A frozen server never confirms that a session has ended. */
const closeTimeoutMs = 1_000;
/** How many times a query is attempted if PostgreSQL keeps aborting it to resolve a deadlock. */
const maxDeadlockAttempts = 10;

/**
 * The settings that all sessions require, plus the settings for copying data. The source and target databases can have
 * different defaults, which could otherwise change the text form of a value, or hide rows from the copy.
 */
const sessionSettings = {
  ...requiredSettings,
  lc_monetary: 'C',
  search_path: 'pg_catalog',
  row_security: 'off',
  transaction_timeout: 0,
  lock_timeout: lockTimeoutMs,
};

/** Applies the settings in $1, and skips the settings that this version of PostgreSQL does not know. */
const applySettings = `
  SELECT set_config(key, value, false) FROM json_each_text($1) WHERE current_setting(key, true) IS NOT NULL`;

/** One connection to each database, opened at its first use. Closing them rolls back their transactions. */
export class Connections {
  private readonly clients = new Map<string, Promise<pg.Client>>();

  constructor(private readonly connect: Connect) {}

  /**
   * Runs a query. If `values` is omitted, `text` may contain several statements, but their rows are then not returned.
   * Outside of an explicit transaction, all of `text` is run again after a deadlock. So `text` must not contain a
   * COMMIT that is followed by more statements.
   */
  async query<Row extends pg.QueryResultRow>(
    database: string,
    text: string,
    values?: unknown[],
  ): Promise<Row[]> {
    const client = this.clients.get(database) ?? this.open(database);
    this.clients.set(database, client);
    return queryWithDeadlockRetry<Row>(await client, text, values);
  }

  /** Runs SQL in all these databases concurrently. */
  async inEach(databases: readonly string[], text: (database: string) => string): Promise<void> {
    await Promise.all(databases.map((database) => this.query(database, text(database))));
  }

  async hasTable(database: string, table: string): Promise<boolean> {
    return (await this.query(database, 'SELECT WHERE to_regclass($1) IS NOT NULL', [table])).length > 0;
  }

  /** Closes all connections, which fails the statements that are still running. The next query reconnects. */
  async close(): Promise<void> {
    const clients = [...this.clients.values()];
    this.clients.clear();
    const ended = Promise.allSettled(clients.map(async (client) => (await client).end()));
    await Promise.race([ended, delay(closeTimeoutMs, undefined, { ref: false })]);
  }

  private async open(database: string): Promise<pg.Client> {
    const client = await this.connect(database);
    await client.query(applySettings, [JSON.stringify(sessionSettings)]);
    return client;
  }
}

/**
 * A statement that locks several tables, such as TRUNCATE, can deadlock with a service's background job that reads the
 * same tables in another order. Such a query is retried, unless it belongs to an explicit transaction: the deadlock has
 * then aborted the whole transaction, which only the caller can repeat.
 */
async function queryWithDeadlockRetry<Row extends pg.QueryResultRow>(
  client: pg.Client,
  text: string,
  values?: unknown[],
): Promise<Row[]> {
  const isOutsideTransaction = (): boolean => client.getTransactionStatus() === 'I';
  for (let attempt = 1; ; attempt += 1) {
    const mayRetry = attempt < maxDeadlockAttempts && isOutsideTransaction();
    try {
      return (await client.query<Row>(text, values)).rows;
    } catch (error) {
      if (!mayRetry || !hasSqlState(error, sqlState.deadlockDetected)) throw error;
      // `text` may have begun a transaction. The driver reports an error before it has read the new transaction status,
      // so run an empty query to wait for that status.
      await client.query('');
      if (!isOutsideTransaction()) throw error;
    }
  }
}

export async function withConnections<T>(
  connect: Connect,
  work: (connections: Connections) => Promise<T>,
): Promise<T> {
  const connections = new Connections(connect);
  try {
    return await work(connections);
  } finally {
    await connections.close();
  }
}
