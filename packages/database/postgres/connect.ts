/** Creates every PostgreSQL connection of the product, so that none lacks the settings of session-settings.ts. */
import pg from 'pg';
import {
  corrections,
  startupOptions,
  type InheritedSetting,
  type ServerKind,
  type Settings,
} from './session-settings.js';

export interface SessionConfig extends Omit<pg.ClientConfig, 'options' | 'connectionString'> {
  /** Settings on top of the required ones, such as time limits. They are never corrected. */
  readonly settings?: Settings;
  /** Default: `stand-alone`. */
  readonly server?: ServerKind | undefined;
  /**
   * Default: false. Set it for a session that only reads the state of a server. It must see the server's own
   * `synchronous_commit` and `default_transaction_read_only`.
   */
  readonly isObserver?: boolean | undefined;
}

const readInherited = `SELECT name, setting, source FROM pg_catalog.pg_settings WHERE name = ANY ($1) AND source <> 'client'`;
const applyCorrections = 'SELECT pg_catalog.set_config(key, value, false) FROM pg_catalog.json_each_text($1)';

/** A client whose `connect` resolves when the session has all its settings. */
class SessionClient extends pg.Client {
  private readonly setUp: Pick<SessionConfig, 'server' | 'isObserver' | 'connectionTimeoutMillis'>;

  constructor(config: SessionConfig = {}) {
    // pg-pool hides the password from enumeration, so a spread alone would lose it.
    super({ ...config, password: config.password, options: startupOptions(config.settings) });
    const { server, isObserver, connectionTimeoutMillis } = config;
    this.setUp = { server, isObserver, connectionTimeoutMillis };
    // A query reports its broken connection too. Without a listener, the process would end.
    this.on('error', () => undefined);
  }

  override connect(): Promise<pg.Client>;
  override connect(callback: (error: Error) => void): void;
  override connect(callback?: (error: Error) => void): Promise<pg.Client> | void {
    const connected = super.connect().then(() => this.correctInTime());
    if (callback === undefined) return connected;
    // pg-pool passes a callback.
    connected.then(() => (callback as () => void)(), callback);
  }

  /** pg's own connection timeout ends with the login, and a paused server never responds. */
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

/** Returns a client that is not connected yet. A broken connection rejects its queries, and needs no listener. */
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
