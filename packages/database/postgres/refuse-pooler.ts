import { noLeaseDeadline, type ServerPool } from './server-pool.js';
import type { Statement } from './sql.js';

/** Without a name, because a pooler may hand out a session in which the name is taken. */
const sourceOfSettings: Statement<{ source: string }> = {
  name: '',
  text: `SELECT source FROM pg_settings WHERE name = 'lock_timeout'`,
};

export class PoolerRefusal extends Error {
  constructor(connectionString: string, evidence: string) {
    super(
      `${new URL(connectionString).host} is a connection pooler such as PgBouncer, which is not supported: ${evidence}. ` +
        'The shop needs sessions of its own for time limits, prepared statements and advisory locks. ' +
        'Use the address of PostgreSQL itself.',
    );
  }
}

/** Returns a `PoolerRefusal` if the login error `error` comes from a connection pooler, otherwise undefined. */
export function findPoolerRefusal(error: unknown, connectionString: string): PoolerRefusal | undefined {
  return /unsupported (options )?startup parameter/.test(String(error))
    ? new PoolerRefusal(connectionString, 'it rejects the startup parameter "options"')
    : undefined;
}

/**
 * Checks that the settings of the pool's connections reach PostgreSQL. PgBouncer rejects them, or drops them
 * silently with `ignore_startup_parameters`. Then a wait for a lock would never end.
 *
 * @throws PoolerRefusal, or the Problem of a server that cannot be reached
 */
export async function refusePooler(pool: ServerPool, connectionString: string): Promise<void> {
  const [row] = await pool.run(sourceOfSettings, [], noLeaseDeadline).catch((error: unknown) => {
    throw findPoolerRefusal(error instanceof Error && error.cause, connectionString) ?? error;
  });
  if (row?.source !== 'client')
    throw new PoolerRefusal(connectionString, 'it ignores the startup parameter "options"');
}
