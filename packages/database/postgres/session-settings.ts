/**
 * The settings of every PostgreSQL session of the shop. A server, a database and a role can each have defaults that
 * would change the results of our SQL. docs/database-sessions.md lists what is set, and what is left to the user.
 */

export type Settings = Readonly<Record<string, string | number>>;

/** Sent with the login, where they override all defaults. PostgreSQL 15 knows all of them, and any role may set them. */
export const requiredSettings: Settings = {
  // The text form of values. The driver parses it, and checksums compare it between databases.
  client_encoding: 'UTF8',
  DateStyle: 'ISO,MDY',
  IntervalStyle: 'postgres',
  TimeZone: 'UTC',
  extra_float_digits: 3,
  bytea_output: 'hex',
  quote_all_identifiers: 'off',

  // The meaning of statements.
  standard_conforming_strings: 'on',
  backslash_quote: 'safe_encoding',
  array_nulls: 'on',
  transform_null_equals: 'off',
  row_security: 'on',
  gin_fuzzy_search_limit: 0,
  'plpgsql.extra_errors': 'none',

  // After a statement has waited for a lock, it must see the commit of the lock's holder.
  default_transaction_isolation: 'read committed',
  default_transaction_deferrable: 'off',

  // Some errors are expected, such as a duplicate key. The session must survive them.
  exit_on_error: 'off',
  // A warning is the only sign of a commit that no synchronous replica has confirmed.
  client_min_messages: 'warning',

  // No time limits, unless the caller sets its own.
  statement_timeout: 0,
  lock_timeout: 0,
  idle_in_transaction_session_timeout: 0,
  idle_session_timeout: 0,
};

/** The value of the connection parameter `options`: the required settings, with the caller's settings on top. */
export function startupOptions(settings: Settings = {}): string {
  return Object.entries({ ...requiredSettings, ...settings })
    .map(([name, value]) => `-c ${name}=${String(value).replaceAll(/[\\ ]/g, '\\$&')}`)
    .join(' ');
}

/** `startupOptions` as a part of a libpq connection string, such as that of a subscription. */
export function conninfoOptions(settings: Settings = {}): string {
  return `options='${startupOptions(settings).replaceAll(/[\\']/g, '\\$&')}'`;
}

/**
 * The server to which a session writes. The database failover changes `synchronous_commit` of a `cluster-member` at run
 * time, and open sessions must follow. It never touches a `stand-alone` server.
 */
export type ServerKind = 'stand-alone' | 'cluster-member';

/** A row of pg_settings. */
export interface InheritedSetting {
  readonly name: string;
  readonly setting: string;
  readonly source: string;
}

/** Sources in pg_settings for ALTER ROLE ALL, ALTER DATABASE, ALTER ROLE, and ALTER ROLE IN DATABASE. */
const roleOrDatabase = new Set(['global', 'database', 'user', 'database user']);

type Correction = (inherited: InheritedSetting, server: ServerKind) => string | undefined;

/**
 * Settings whose value depends on the inherited value, so they are set after the login. Each function returns the new
 * value, or undefined to keep the inherited value.
 */
export const corrections: Readonly<Record<string, Correction>> = {
  synchronous_commit: ({ setting, source }, server) => {
    if (server === 'stand-alone') return setting === 'remote_apply' ? setting : 'on';
    const followsFailover = !roleOrDatabase.has(source) && ['on', 'remote_apply'].includes(setting);
    // A session with a value of its own misses changes of the mode. The strongest value is correct in every mode.
    return followsFailover ? undefined : 'remote_apply';
  },

  // A whole server that is read-only was fenced, by the database failover or by its operator. It must stay so.
  default_transaction_read_only: ({ source }) => (roleOrDatabase.has(source) ? 'off' : undefined),

  // The user's schemas stay, since an added service may name its tables without a schema. PostgreSQL searches
  // pg_catalog first if the path does not name it, so no function in those schemas replaces a built-in function.
  search_path: ({ setting, source }) => {
    if (source === 'default') return undefined;
    const schemas = setting.match(/"(?:[^"]|"")*"|[^\s,"]+/g) ?? [];
    return [...schemas.filter((schema) => !/^"?pg_catalog"?$/i.test(schema)), '"$user"', 'public'].join(', ');
  },

  // PostgreSQL 15 and 16 lack this setting, and would reject a login that names it.
  transaction_timeout: () => '0',
};
