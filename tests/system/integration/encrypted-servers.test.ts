import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { CacheStore } from '#cache/cache-store.js';
import type { DatabaseConfig } from '#database/config.js';
import { Database } from '#database/postgres/database.js';
import { migrate } from '#database/postgres/migrations.js';
import { findServer } from '#launcher/system/find-server.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { findSystemUser } from '#launcher/system/system-user.js';
import { waitUntil } from '../e2e/wait-until.js';
import { newCertificateForTest, type CertificateForTest } from './certificate-for-test.js';
import {
  newMetricsForTest,
  newOwnPostgresForTest,
  silent,
  type OwnPostgresForTest,
} from './postgres-for-test.js';
import { ServerForTest } from './server-for-test.js';

jest.setTimeout(60_000);
const deadlineMs = 30_000;

let folder: string;
let own: CertificateForTest;

beforeAll(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'tristate-encrypted-'));
  chmodSync(folder, 0o755);
  own = newCertificateForTest(folder);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe('a PostgreSQL server that requires encryption', () => {
  let postgres: OwnPostgresForTest;
  let config: DatabaseConfig;
  const passwordFile = (): string => path.join(folder, 'password');

  beforeAll(async () => {
    postgres = await newOwnPostgresForTest();
    config = await postgres.create('orders');
    writeFileSync(passwordFile(), new URL(config.connectionString).password);
    await postgres.asSuperuser(async (client) => {
      // The server writes its files itself, since it may run as another user.
      const write = (name: string, text: string): Promise<unknown> =>
        client.query(
          `COPY (SELECT unnest(string_to_array($text$${text.trim()}$text$, E'\\n'))) TO PROGRAM 'umask 077; cat > ${name}'`,
        );
      await write('server.crt', own.certificate);
      await write('server.key', own.key);
      await write('pg_hba.conf', 'host all postgres all scram-sha-256\nhostssl all all all scram-sha-256');
      await client.query('ALTER SYSTEM SET ssl = on');
      await client.query('SELECT pg_reload_conf()');
    });
  });
  afterAll(() => postgres.remove());

  const open = (parameters: Readonly<Record<string, string>>): Database => {
    const url = new URL(config.connectionString);
    url.hostname = 'localhost';
    url.password = '';
    url.searchParams.set('password-file', passwordFile());
    for (const [name, value] of Object.entries(parameters)) url.searchParams.set(name, value);
    return new Database({ ...config, connectionString: url.href }, 'test', newMetricsForTest(), silent);
  };
  const used = async (
    parameters: Readonly<Record<string, string>>,
    work: (database: Database) => Promise<void>,
  ) => {
    const database = open(parameters);
    try {
      await work(database);
    } finally {
      await database.close();
    }
  };
  const isEncrypted = {
    name: 'encrypted',
    text: 'SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()',
  };

  it('is used with a certificate of an authority of one’s own, also for migrations', () =>
    used({ sslmode: 'verify-full', sslrootcert: own.authority }, async (database) => {
      expect(await database.run(isEncrypted, [])).toEqual([{ ssl: true }]);
      await migrate(database, 'orders', 'services/order/adapters/migrations', silent);
    }));

  it('is rejected if nobody known has signed its certificate', () =>
    used({ sslmode: 'verify-full' }, async (database) => {
      await expect(database.ping()).rejects.toMatchObject({
        code: 'upstream-unavailable',
        cause: { message: expect.stringMatching(/self-signed|unable to verify/) },
      });
    }));

  it('is used with encryption if no mode is given', () =>
    used({}, async (database) => {
      expect(await database.run(isEncrypted, [])).toEqual([{ ssl: true }]);
    }));

  it('tells a client without encryption what to change', () =>
    used({ sslmode: 'disable' }, async (database) => {
      await expect(database.ping()).rejects.toThrow('accepts encrypted connections only');
    }));

  it('gets a new password without a restart of the process', () =>
    used({ sslmode: 'require' }, async (database) => {
      await database.ping();
      const role = new URL(config.connectionString).username;
      await postgres.asSuperuser(async (client) => {
        await client.query(`ALTER ROLE "${role}" PASSWORD 'rotated'`);
        await client.query('SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = $1', [
          role,
        ]);
      });
      const isUsable = (): Promise<true | undefined> =>
        database.ping().then(
          () => true as const,
          () => undefined,
        );
      expect(await isUsable()).toBeUndefined();
      writeFileSync(passwordFile(), 'rotated\n');
      await waitUntil('the new password is in use', deadlineMs, isUsable);
    }));
});

describe('a Redis server that requires encryption and a password', () => {
  let redis: ServerForTest;
  let port: number;

  beforeAll(async () => {
    [port = 0] = await findFreePorts(1);
    const user = findSystemUser();
    const files = { 'tls-cert-file': own.certificate, 'tls-key-file': own.key };
    for (const [name, text] of Object.entries(files)) writeFileSync(path.join(folder, name), text);
    const options = {
      bind: '127.0.0.1',
      port: '0',
      'tls-port': String(port),
      'tls-auth-clients': 'no',
      'tls-cert-file': path.join(folder, 'tls-cert-file'),
      'tls-key-file': path.join(folder, 'tls-key-file'),
      save: '',
      requirepass: 'of-redis',
    };
    redis = new ServerForTest({
      name: 'redis',
      kind: 'redis',
      port,
      command: findServer('redis-server'),
      args: Object.entries(options).flatMap(([key, value]) => [`--${key}`, value]),
      environment: { PATH: process.env['PATH'] ?? '' },
      workingFolder: folder,
      user,
      stopSignal: 'SIGTERM',
      startAttempts: 1,
      isReady: () => Promise.resolve(true),
    });
    await redis.start();
  });
  afterAll(() => redis.kill());

  it('is the cache, with a certificate of an authority of one’s own', async () => {
    const passwordFile = path.join(folder, 'redis-password');
    writeFileSync(passwordFile, 'of-redis\n');
    const config = { url: `rediss://localhost:${port}`, passwordFile, caFile: own.authority };
    const store = new CacheStore(config, newMetricsForTest(), silent);
    await waitUntil('Redis responds', deadlineMs, () => (store.up ? true : undefined));
    expect(await store.run('set', (client) => client.set('key', 'value'))).toBe('OK');
    store.close();
  });
});
