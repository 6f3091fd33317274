import { Socket } from 'node:net';
import pg from 'pg';
import type { DatabaseConfig, DatabaseMember } from '#database/config.js';
import { newClient } from '#database/postgres/connect.js';
import { connectionOptions, connectionStringOf } from '#database/postgres/connection-options.js';

/**
 * Timeout for a new connection. It is longer than that of a query: repeated attempts would keep an overloaded
 * server busy.
 */
const connectTimeoutMs = 4_000;

interface LinkOptions {
  readonly member: DatabaseMember;
  readonly database: Pick<DatabaseConfig, 'connectionString'>;
  /** Settings of the server's sessions. */
  readonly settings?: Readonly<Record<string, string>>;
  readonly applicationName: string;
  readonly connectTimeoutMs?: number;
  /**
   * Silence after which the connection is dropped; absent: after the first late response. Set it only for
   * statements that may still be executed after their caller has stopped waiting.
   */
  readonly silenceMs?: number;
}

interface Opened {
  readonly client: pg.Client;
  readonly socket: Socket;
}

/**
 * A connection to one member that can be abandoned at any time. A paused server accepts connections and
 * statements, and never responds. So every query has a timeout, after which the connection is replaced. A
 * connection that is still being opened is kept for the next query, since new ones would slow down an
 * overloaded server.
 */
export class MemberLink {
  private opened: Promise<Opened> | undefined;
  private isOpening = false;
  /** Time of the first query without a response. */
  private silentSinceMs: number | undefined;
  private closed = false;

  constructor(private readonly options: LinkOptions) {}

  get name(): string {
    return this.options.member.name;
  }

  /**
   * @param name of a repeated query, which the server then plans once for each connection
   * @throws Error after the timeout, or if the server rejects the query
   */
  async ask<Row>(text: string, values: readonly unknown[], timeoutMs: number, name?: string): Promise<Row[]> {
    if (this.closed) throw new Error('The link is closed');
    const askedAtMs = performance.now();
    const opening = this.opened ?? this.connect();
    let timer: NodeJS.Timeout | undefined;
    let isLate = false;
    try {
      const late = new Promise<never>((_, reject) => {
        timer = setTimeout(() => {
          isLate = true;
          reject(new Error(`${this.name} has not answered in ${timeoutMs} ms`));
        }, timeoutMs);
      });
      const answer = opening.then(({ client }) => {
        // The caller has stopped waiting, and the statement may be wrong by now.
        if (isLate) throw new Error(`${this.name} has let nobody in for ${timeoutMs} ms`);
        return client.query({ text, values: [...values], ...(name !== undefined && { name }) });
      });
      answer.catch(() => undefined);
      const { rows } = await Promise.race([answer, late]);
      this.silentSinceMs = undefined;
      return rows as Row[];
    } catch (error) {
      // After an error from the server, the session is still usable.
      const isGood = error instanceof pg.DatabaseError && !isEnding(error);
      if (isGood) this.silentSinceMs = undefined;
      else if (!isLate || !this.isAwaited(opening, askedAtMs)) this.drop(opening);
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  close(): void {
    this.closed = true;
    if (this.opened !== undefined) this.drop(this.opened);
  }

  /** Whether a late connection may still answer the next query. */
  private isAwaited(opening: Promise<Opened>, askedAtMs: number): boolean {
    if (this.opened !== opening) return false;
    if (this.isOpening) return true;
    this.silentSinceMs ??= askedAtMs;
    return performance.now() - this.silentSinceMs < (this.options.silenceMs ?? 0);
  }

  private connect(): Promise<Opened> {
    const opening = this.open(this.options.connectTimeoutMs ?? connectTimeoutMs);
    this.opened = opening;
    this.isOpening = true;
    this.silentSinceMs = undefined;
    const forget = (): void => {
      if (this.opened === opening) this.opened = undefined;
    };
    opening
      .then(({ client }) => client.on('end', forget), forget)
      .finally(() => {
        this.isOpening = false;
      });
    return opening;
  }

  private async open(timeoutMs: number): Promise<Opened> {
    const { member, database, settings = {}, applicationName } = this.options;
    const socket = new Socket();
    const client = newClient({
      ...connectionOptions(connectionStringOf(database.connectionString, member)),
      application_name: applicationName,
      connectionTimeoutMillis: timeoutMs,
      settings,
      isObserver: true,
      stream: () => socket,
    });
    try {
      await client.connect();
    } catch (error) {
      socket.destroy();
      throw error;
    }
    return { client, socket };
  }

  private drop(opening: Promise<Opened>): void {
    if (this.opened === opening) this.opened = undefined;
    opening.then(
      ({ socket }) => socket.destroy(),
      () => undefined,
    );
  }
}

/** Class 57P: the server is stopping, has crashed, or is not ready. */
function isEnding(error: pg.DatabaseError): boolean {
  return error.code?.startsWith('57P') === true;
}
