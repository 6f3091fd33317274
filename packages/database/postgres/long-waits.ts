import type pg from 'pg';
import { newClient } from './connect.js';
import { connectionOptions } from './connection-options.js';
import { olderThan } from './older-than.js';
import { clusterDatabase } from './replication-names.js';
import { destroySocket } from './server-pool.js';

/** Time that a write may wait for a synchronous replica. Then it ends unconfirmed. */
const synchronousWaitMs = 2_000;
const connectTimeoutMs = 2_000;
const queryTimeoutMs = 2_000;

/**
 * PostgreSQL does not limit the wait for a synchronous replica. Neither statement_timeout nor a closed
 * connection ends it, and the transaction keeps its locks. A cancelled wait ends with a warning (see
 * server-pool.ts). A role can cancel only its own waits.
 */
export const cancelText = `
  SELECT count(pg_cancel_backend(pid)) FROM pg_stat_activity
  WHERE usename = current_user AND wait_event = 'SyncRep'
    AND ${olderThan('query_start', `'${synchronousWaitMs} milliseconds'`)}`;

/** Also counts the role's other statements that are running, because only these can become long waits soon. */
const checkText = `
  SELECT (${cancelText}) AS cancelled, count(*)::int AS running FROM pg_stat_activity
  WHERE usename = current_user AND pid <> pg_backend_pid() AND state <> 'idle' AND datname <> '${clusterDatabase}'`;

/** Cancels long waits, but skips the query while no statement can be old enough. That saves CPU time on an idle shop. */
export class LongWaitCheck {
  private dueAtMs = Number.NEGATIVE_INFINITY;

  async runIfDue(client: pg.Client): Promise<void> {
    const askedAtMs = performance.now();
    if (askedAtMs < this.dueAtMs) return;
    const { rows } = await client.query<{ running: number }>({ name: 'end-long-waits', text: checkText });
    if (rows[0]?.running === 0) this.dueAtMs = askedAtMs + synchronousWaitMs;
  }
}

/**
 * Ends long waits of one role on one server. It has its own connection, since waiting statements may occupy
 * the whole pool.
 */
export class LongWaits {
  private readonly check = new LongWaitCheck();
  private client: pg.Client | undefined;
  private isBusy = false;
  private closed = false;

  constructor(
    private readonly connectionString: string,
    private readonly applicationName: string,
  ) {}

  /** Does nothing while the previous call is running. The next call retries after an error. */
  end(): void {
    if (!this.isBusy && !this.closed) void this.cancelLongWaits();
  }

  close(): void {
    this.closed = true;
    this.drop();
  }

  private async cancelLongWaits(): Promise<void> {
    this.isBusy = true;
    try {
      this.client ??= await this.connect();
      await this.check.runIfDue(this.client);
    } catch {
      this.drop();
    }
    this.isBusy = false;
    if (this.closed) this.drop();
  }

  private async connect(): Promise<pg.Client> {
    const client = newClient({
      ...connectionOptions(this.connectionString),
      application_name: this.applicationName,
      connectionTimeoutMillis: connectTimeoutMs,
      query_timeout: queryTimeoutMs,
      keepAlive: true,
    });
    await client.connect();
    return client;
  }

  private drop(): void {
    if (this.client !== undefined) destroySocket(this.client);
    this.client = undefined;
  }
}
