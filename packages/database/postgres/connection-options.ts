import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import type { ConnectionOptions as TlsOptions } from 'node:tls';
import type pg from 'pg';
import type { DatabaseMember } from '../config.js';

export const sslModes = ['disable', 'prefer', 'require', 'verify-ca', 'verify-full'] as const;

/** Parameters of a connection string, beside its host, port, role and database. */
export const parameters = {
  /** Ours: file with the password, instead of a password in the string. */
  passwordFile: 'password-file',
  /** As in libpq. */
  sslMode: 'sslmode',
  sslRootCertificate: 'sslrootcert',
} as const;

type Options = Pick<pg.ClientConfig, 'host' | 'port' | 'user' | 'database' | 'password' | 'ssl'> & {
  /** For `prefer`, which pg lacks. The clients of connect.ts follow it, and a plain client of pg ignores it. */
  readonly prefersTls: boolean;
};

/**
 * Options of a new connection. The files of the password and the certificate are read for each connection, so that
 * new ones are used without a restart.
 */
export function connectionOptions(connectionString: string): Options {
  const url = new URL(connectionString);
  const file = url.searchParams.get(parameters.passwordFile);
  const mode = url.searchParams.get(parameters.sslMode) ?? 'prefer';
  return {
    host: url.hostname.replace(/^\[|\]$/g, ''),
    port: Number(url.port === '' ? 5432 : url.port),
    user: decodeURIComponent(url.username),
    database: decodeURIComponent(url.pathname.slice(1)),
    password: file === null ? decodeURIComponent(url.password) : () => readPassword(file),
    ssl: tlsOptions(mode, url.searchParams),
    prefersTls: mode === 'prefer',
  };
}

/** Returns the connection string `template` with the address of a cluster member, and optionally another database. */
export function connectionStringOf(
  template: string,
  { host, port }: DatabaseMember,
  database?: string,
): string {
  const url = new URL(template);
  url.hostname = host;
  url.port = String(port);
  if (database !== undefined) url.pathname = `/${database}`;
  return url.href;
}

async function readPassword(file: string): Promise<string> {
  return (await readFile(file, 'utf8')).trim();
}

function tlsOptions(mode: string, search: URLSearchParams): false | TlsOptions {
  if (mode === 'disable' || mode === 'prefer') return false;
  const file = search.get(parameters.sslRootCertificate);
  return {
    // pg reads this property when it opens a connection.
    ...(file !== null && {
      get ca() {
        return readFileSync(file, 'utf8');
      },
    }),
    // As in libpq, `require` encrypts, and does not check who answers.
    rejectUnauthorized: mode !== 'require',
    ...(mode === 'verify-ca' && { checkServerIdentity: () => undefined }),
  };
}
