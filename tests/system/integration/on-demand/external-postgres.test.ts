import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import type { DatabaseConfig } from '#database/config.js';
import { Database } from '#database/postgres/database.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { waitUntil } from '../../e2e/wait-until.js';
import { MovingAddress } from '../moving-address.js';
import {
  newMetricsForTest,
  newOwnPostgresForTest,
  silent,
  type OwnPostgresForTest,
} from '../postgres-for-test.js';
import { withProgram } from '../program-for-test.js';

let postgres: OwnPostgresForTest;
let config: DatabaseConfig;
let direct: URL;
const metrics = newMetricsForTest();
const opened: Database[] = [];

beforeAll(async () => {
  postgres = await newOwnPostgresForTest();
  config = await postgres.create('orders');
  direct = new URL(config.connectionString);
});
afterEach(() => Promise.all(opened.splice(0).map((database) => database.close())));
afterAll(() => postgres.remove());

function open(port: number, change: Partial<DatabaseConfig> = {}): Database {
  const url = new URL(direct);
  url.port = String(port);
  const database = new Database(
    { ...config, connectionString: url.href, ...change },
    'test',
    metrics,
    silent,
  );
  opened.push(database);
  return database;
}

const sleep = { name: 'sleep', text: 'SELECT pg_backend_pid() AS pid, pg_sleep($1)' };

describe('an external PostgreSQL', () => {
  it('is reconnected after its machine has vanished, with busy and idle connections', async () => {
    const address = new MovingAddress(Number(direct.port));
    const database = open(await address.listen());
    const useAll = () =>
      Promise.all(Array.from({ length: config.poolSize }, () => database.run(sleep, [0.1])));
    try {
      await useAll();
      address.silence();
      const lost = await Promise.allSettled([
        database.ping(),
        database.transaction((sql) => sql.run(sleep, [0])),
      ]);
      const unknown = { status: 'rejected', reason: { code: 'upstream-unavailable' } };
      expect(lost).toMatchObject([unknown, unknown]);
      const pings = (await metrics.sql.get()).values.filter(({ labels }) => labels['statement'] === 'ping');
      expect(new Set(pings.map(({ labels }) => labels['outcome']))).toEqual(new Set(['timeout']));
      await waitUntil('a new connection', 30_000, () => database.run(sleep, [0]).catch(() => undefined));
      expect(await useAll()).toHaveLength(config.poolSize);
    } finally {
      address.close();
    }
  });

  it('keeps a connection whose statements are slow', async () => {
    const [first, second] = await open(Number(direct.port)).transaction(async (sql) => [
      await sql.run(sleep, [7]),
      await sql.run(sleep, [7]),
    ]);
    expect(second).toEqual(first);
  });
});

describe('PgBouncer', () => {
  it.each([
    ['session', 'extra_float_digits', 'rejects'],
    ['session', 'options', 'ignores'],
    ['transaction', 'options', 'ignores'],
  ])(
    'is refused at the start in %s mode with ignore_startup_parameters = %s',
    async (mode, ignored, verb) => {
      const [port = 0] = await findFreePorts(1);
      const configuration = [
        '[databases]',
        `* = host=127.0.0.1 port=${direct.port} user=${direct.username} password=${direct.password}`,
        '[pgbouncer]',
        'listen_addr = 127.0.0.1',
        `listen_port = ${port}`,
        'unix_socket_dir =',
        'auth_type = any',
        `pool_mode = ${mode}`,
        `ignore_startup_parameters = ${ignored}`,
      ];
      await withProgram({ program: 'pgbouncer', port, configuration }, async () => {
        const refusal = `:${port} is a connection pooler such as PgBouncer, which is not supported: it ${verb}`;
        await expect(open(port).start()).rejects.toThrow(refusal);
        const readAddress = { host: '127.0.0.1', port };
        await expect(open(Number(direct.port), { readAddress }).start()).rejects.toThrow(refusal);
      });
    },
  );
});
