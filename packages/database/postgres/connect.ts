/** Creates every PostgreSQL connection of the product, so that none lacks the settings of session-settings.ts. */
import pg from 'pg';
import { continueWithoutTlsIfRefused } from './prefer-tls.js';
import {
  corrections,
  startupOptions,
  type InheritedSetting,
  type ServerKind,
  type Settings,
} from './session-settings.js';

export interface SessionConfig extends Omit<pg.ClientConfig, 'options' | 'connectionString'> {
  /** Settings that add to or override `requiredSettings`, such as time limits. `corrections` never changes them. */
  readonly settings?: Settings;
  /** Default: `stand-alone`. */
  readonly server?: ServerKind | undefined;
  /**
   * Default: false. Set it to true for a session that only reads the state of a server. Such a session keeps the
   * inherited `synchronous_commit` and `default_transaction_read_only`, because it must report their real values.
   */
  readonly isObserver?: boolean | undefined;
  /** Default: false. If true, the session is encrypted if the server offers TLS. The certificate is not checked. */
  readonly prefersTls?: boolean | undefined;
}

const readInherited = `SELECT name, setting, source FROM pg_catalog.pg_settings WHERE name = ANY ($1) AND source <> 'client'`;
const applyCorrections = 'SELECT pg_catalog.set_config(key, value, false) FROM pg_catalog.json_each_text($1)';

/** A client whose `connect` resolves when the session has all its settings. */
class SessionClient extends pg.Client {
  private readonly setUp: Pick<
    SessionConfig,
    'server' | 'isObserver' | 'prefersTls' | 'connectionTimeoutMillis'
  >;

  constructor(config: SessionConfig = {}) {
    const { server, isObserver, prefersTls, connectionTimeoutMillis } = config;
    const ssl = prefersTls === true ? { rejectUnauthorized: false } : config.ssl;
    // pg-pool hides the password from enumeration, so a spread alone would lose it.
    super({ ...config, ssl, password: config.password, options: startupOptions(config.settings) });
    this.setUp = { server, isObserver, prefersTls, connectionTimeoutMillis };
    // An `error` event without a listener would crash the process. Ignoring the event is safe, because a broken
    // connection also rejects the queries.
    this.on('error', () => undefined);
  }

  override connect(): Promise<pg.Client>;
  override connect(callback: (error: Error) => void): void;
  override connect(callback?: (error: Error) => void): Promise<pg.Client> | void {
    const connected = super.connect().then(() => this.correctInTime());
    if (this.setUp.prefersTls === true) continueWithoutTlsIfRefused(this.connection);
    if (callback === undefined) return connected;
    // pg-pool passes a callback.
    connected.then(() => (callback as () => void)(), callback);
  }

  /**
   * Runs `correctSettings` with a timeout. pg's connection timeout covers only the login, so a server that is paused
   * after the login would otherwise block `connect` forever.
   */
  private async correctInTime(): Promise<this> {
    const { connectionTimeoutMillis: timeoutMs } = this.setUp;
    const giveUp = (): void => void this.connection.stream.destroy(new Error('timeout expired'));
    const timer = timeoutMs === undefined ? undefined : setTimeout(giveUp, timeoutMs);
    try {
      await this.correctSettings();
      return this;
    } catch (error) {
      this.connection.stream.destroy();
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  private async correctSettings(): Promise<void> {
    const { server = 'stand-alone', isObserver = false } = this.setUp;
    const names = isObserver ? ['search_path'] : Object.keys(corrections);
    const { rows } = await this.query<InheritedSetting>(readInherited, [names]);
    const changes = rows
      .map((row) => [row.name, corrections[row.name]?.(row, server)])
      .filter(([, value]) => value !== undefined);
    if (changes.length > 0) await this.query(applyCorrections, [JSON.stringify(Object.fromEntries(changes))]);
  }
}

/**
 * Returns a client that is not connected yet. If the connection breaks, the client rejects its queries, so the caller
 * needs no `error` listener.
 */
export function newClient(config: SessionConfig): pg.Client {
  return new SessionClient(config);
}

export function newPool(config: SessionConfig & Omit<pg.PoolConfig, keyof pg.ClientConfig>): pg.Pool {
  return new pg.Pool({ ...config, Client: SessionClient });
}

/** Runs `work` in a new session, and ends the session afterwards. */
export async function withClient<T>(
  config: SessionConfig,
  work: (client: pg.Client) => Promise<T>,
): Promise<T> {
  const client = newClient(config);
  await client.connect();
  try {
    return await work(client);
  } finally {
    await client.end();
  }
}
