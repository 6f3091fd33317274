/**
 * The settings of every PostgreSQL session of the shop. A server, a database and a role can each have defaults that
 * would change the results of our SQL. docs/reference/database-sessions.md lists the settings that are left to the user.
 */

export type Settings = Readonly<Record<string, string | number>>;

/**
 * These settings are sent with the login, so they override all defaults. A setting that is unknown or forbidden would
 * fail the login, so each must exist in PostgreSQL 15, and be allowed for every role.
 */
export const requiredSettings: Settings = {
  // These settings fix the text form of values, which the driver parses and checksums compare between databases.
  client_encoding: 'UTF8',
  DateStyle: 'ISO,MDY',
  IntervalStyle: 'postgres',
  TimeZone: 'UTC',
  extra_float_digits: 3,
  bytea_output: 'hex',
  quote_all_identifiers: 'off',

  // These settings affect how PostgreSQL interprets a statement, and which rows it returns.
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
  // The client must receive warnings: they are the only sign that no synchronous replica has confirmed a commit.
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

/** `startupOptions` as a part of a libpq connection string, such as a subscription's connection string. */
export function conninfoOptions(settings: Settings = {}): string {
  return `options='${startupOptions(settings).replaceAll(/[\\']/g, '\\$&')}'`;
}

/**
 * The kind of server to which a session writes. On a `cluster-member`, the database failover changes
 * `synchronous_commit` at run time, and open sessions must pick up the new value. The database failover never changes
 * the settings of a `stand-alone` server.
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
    // A session that overrides `synchronous_commit` does not pick up the server's new value when the synchronous mode
    // changes. So if an override is needed, use `remote_apply`, the strongest value, which is safe in every mode.
    return followsFailover ? undefined : 'remote_apply';
  },

  // Override a read-only default only if it comes from a role or a database. If the whole server is read-only, the
  // database failover or an operator has made it read-only, and the session must not write.
  default_transaction_read_only: ({ source }) => (roleOrDatabase.has(source) ? 'off' : undefined),

  // Keep the user's schemas in the path, because an added service may use table names without a schema. Remove
  // pg_catalog from the path: PostgreSQL then searches it first, so no function in the user's schemas can shadow a
  // built-in function.
  search_path: ({ setting, source }) => {
    if (source === 'default') return undefined;
    const schemas = setting.match(/"(?:[^"]|"")*"|[^\s,"]+/g) ?? [];
    return [...schemas.filter((schema) => !/^"?pg_catalog"?$/i.test(schema)), '"$user"', 'public'].join(', ');
  },

  // This cannot be in `requiredSettings`: PostgreSQL 15 and 16 lack the setting, and would reject the login.
  transaction_timeout: () => '0',
};
