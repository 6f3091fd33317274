import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { readProcessConfig } from './process-config.js';
import { newTempFolder } from '../../../tests/support/run/temp-folder.js';

describe('the configuration of a process', () => {
  const folder = newTempFolder();
  let complete: Record<string, string>;
  const secrets = ['token-key', 'service-key', 'admin-token'];

  beforeEach(() => {
    for (const name of secrets) writeFileSync(join(folder, name), `${name}-${'x'.repeat(64)}\n`);
    writeFileSync(join(folder, 'password'), 'p@ss/word\n');
    writeFileSync(join(folder, 'callers.json'), JSON.stringify({ coordinator: 'a'.repeat(64) }));
    complete = {
      TRISTATE_SERVICE: 'order',
      TRISTATE_NAME: 'order-1',
      TRISTATE_STAGE: '10',
      TRISTATE_HTTP_ADDRESS: '127.0.0.1:3000',
      TRISTATE_CALL_ADDRESS: '127.0.0.1:5000',
      TRISTATE_DATABASE_URL: 'postgres://orders@127.0.0.1:5432/orders',
      TRISTATE_DATABASE_PASSWORD_FILE: join(folder, 'password'),
      TRISTATE_REDIS_URL: 'redis://127.0.0.1:6379',
      TRISTATE_SECRETS_DIR: folder,
      TRISTATE_PEERS: 'inventory=127.0.0.1:5001,127.0.0.1:5002;coordinator=127.0.0.1:5003',
      TRISTATE_ORDER_PROTOCOL: '2pc',
      TRISTATE_TOPOLOGY: '{"stage":10,"url":"http://localhost:8080","processes":[]}',
    };
  });

  it('is parsed, with defaults for optional keys', () => {
    const config = readProcessConfig('order', complete);
    expect(config).toMatchObject({
      service: 'order',
      name: 'order-1',
      stage: 10,
      http: { host: '127.0.0.1', port: 3000 },
      grpc: { host: '127.0.0.1', port: 5000 },
      redis: { url: 'redis://127.0.0.1:6379' },
      order: { deadlineMs: 2000, batching: true },
      transactions: { defaultProtocol: '2pc', allowsUnsafeProtocols: false, maxOpen: 4096 },
      topology: { stage: 10, processes: [] },
      logLevel: 'info',
    });
    expect([...config.peers]).toEqual([
      ['inventory', ['127.0.0.1:5001', '127.0.0.1:5002']],
      ['coordinator', ['127.0.0.1:5003']],
    ]);
    expect(Object.isFrozen(config)).toBe(true);
  });

  it('contains secrets from files, and the file of the password', () => {
    const { secrets: read, database } = readProcessConfig('order', complete);
    expect(read.tokenKey).toBe(`token-key-${'x'.repeat(64)}`);
    const url = new URL(database?.connectionString ?? '');
    expect(url.searchParams.get('password-file')).toBe(join(folder, 'password'));
    expect(url.username).toBe('orders');
  });

  it('contains the databases of its contexts, each with its own role and password', () => {
    for (const name of ['account', 'order_1', 'order_2'])
      writeFileSync(join(folder, `${name}.password`), `secret of ${name}\n`);
    const addressOf = (name: string): string =>
      `postgres://${name}@127.0.0.1:5432/${name}?password-file=${join(folder, name)}.password`;
    const { database, contexts } = readProcessConfig('order', {
      ...complete,
      TRISTATE_DATABASE_URL: 'postgres://{database}@127.0.0.1:5432/{database}',
      TRISTATE_DATABASE_PASSWORD_FILE: join(folder, '{database}.password'),
      TRISTATE_DATABASE_CONTEXTS: 'account=account;orders=order_1,order_2',
    });
    const addresses = Object.entries(contexts ?? {}).map(([context, databases]) => [
      context,
      ...databases.map(({ connectionString }) => decodeURIComponent(connectionString)),
    ]);
    expect(addresses).toEqual([
      ['account', addressOf('account')],
      ['orders', addressOf('order_1'), addressOf('order_2')],
    ]);
    expect(database).toEqual(contexts?.account?.[0]);
  });

  describe('with a cluster for each database', () => {
    const read = (servers: object, more = {}) =>
      readProcessConfig('order', {
        ...complete,
        TRISTATE_DATABASE_URL: 'postgres://{database}@common:5432/{database}',
        TRISTATE_DATABASE_READ_ADDRESS: 'common:5433',
        TRISTATE_DATABASE_CONTEXTS: 'account=account;orders=order_1,order_2',
        TRISTATE_DATABASE_SERVERS: JSON.stringify(servers),
        ...more,
      });
    const own = { cluster: 'own', url: 'postgres://{database}@own:5432/{database}' };

    it('contains the servers of each, and the common ones for the others', () => {
      const servers = { account: own, order_1: { cluster: 'one', members: 'a=h:1,b=h:2' } };
      const { contexts = {} } = read(servers, { TRISTATE_DATABASE_CLUSTER: 'common' });
      const places = Object.values(contexts)
        .flat()
        .map((one) => [
          one.cluster,
          new URL(one.connectionString).host,
          one.members.length,
          one.readAddress?.port,
        ]);
      expect(places).toEqual([
        ['own', 'own:5432', 0, undefined],
        ['one', 'common:5432', 2, undefined],
        ['common', 'common:5432', 0, 5433],
      ]);
    });

    it.each([
      [{ acount: own }, 'has the database acount'],
      [{ account: own }, 'TRISTATE_DATABASE_CLUSTER is missing'],
      [{ account: own, order_1: own, order_2: { cluster: 'own' } }, 'different servers to the cluster own'],
      [{ account: { ...own, member: '' } }, 'TRISTATE_DATABASE_SERVERS.account'],
    ])('is rejected for %j', (servers, complaint) => {
      expect(() => read(servers)).toThrow(complaint);
    });
  });

  it('is rejected with the names of all invalid keys', () => {
    const bad = {
      TRISTATE_NAME: 'Order 1',
      TRISTATE_STAGE: '11',
      TRISTATE_HTTP_ADDRESS: 'localhost',
      TRISTATE_CALL_ADDRESS: '127.0.0.1:70000',
      TRISTATE_DATABASE_URL: 'mysql://x@127.0.0.1/x',
      TRISTATE_DATABASE_POOL_SIZE: '1',
      TRISTATE_DATABASE_CONTEXTS: 'orders=',
      TRISTATE_REDIS_URL: 'http://127.0.0.1',
      TRISTATE_PEERS: 'shop=127.0.0.1:1',
      TRISTATE_ORDER_PROTOCOL: '4pc',
      TRISTATE_ORDER_DEADLINE_MS: 'soon',
      TRISTATE_ORDER_MAX_IN_FLIGHT: '0',
      TRISTATE_TOPOLOGY: '{',
      TRISTATE_LOG_LEVEL: 'loud',
    };
    let message = '';
    try {
      readProcessConfig('order', { ...complete, ...bad });
    } catch (error) {
      message = error instanceof Error ? error.message : '';
    }
    const named = Object.keys(bad).filter((key) => message.includes(`${key}:`));
    expect(named).toEqual(Object.keys(bad));
  });

  it.each(['TRISTATE_NAME', 'TRISTATE_STAGE', 'TRISTATE_HTTP_ADDRESS', 'TRISTATE_SECRETS_DIR'])(
    'is rejected with the name of the missing key %s',
    (key) => {
      expect(() => readProcessConfig('order', { ...complete, [key]: undefined })).toThrow(key);
    },
  );

  it('is rejected if it belongs to another service', () => {
    expect(() => readProcessConfig('account', complete)).toThrow('this is the account process');
  });

  it('is rejected if a database has no password file', () => {
    const environment = { ...complete, TRISTATE_DATABASE_PASSWORD_FILE: undefined };
    expect(() => readProcessConfig('order', environment)).toThrow(
      'TRISTATE_DATABASE_PASSWORD_FILE is missing',
    );
  });

  it.each([
    ['sslmode=perhaps', 'must be one of disable, prefer, require, verify-ca, verify-full'],
    ['sslmode=verify-full&sslrootcert=/no/such/file', '/no/such/file'],
  ])('is rejected if the database cannot be reached with %s', (parameters, complaint) => {
    const url = `postgres://orders@127.0.0.1:5432/orders?${parameters}`;
    expect(() => readProcessConfig('order', { ...complete, TRISTATE_DATABASE_URL: url })).toThrow(complaint);
  });

  it.each(['{', '{"coordinator":"secret"}', '{"no body":"' + 'a'.repeat(64) + '"}'])(
    'is rejected if the callers have no valid hashes of their keys: %s',
    (content) => {
      expect(readProcessConfig('order', complete).secrets.callers).toEqual({ coordinator: 'a'.repeat(64) });
      writeFileSync(join(folder, 'callers.json'), content);
      expect(() => readProcessConfig('order', complete)).toThrow('SHA-256 of its key');
      rmSync(join(folder, 'callers.json'));
      expect(() => readProcessConfig('order', complete)).toThrow('it says who may call');
    },
  );

  it.each(secrets)('is rejected if the %s is missing or too short', (name) => {
    writeFileSync(join(folder, name), 'changeme');
    expect(() => readProcessConfig('order', complete)).toThrow(`${name} is shorter than 32 characters`);
    rmSync(join(folder, name));
    expect(() => readProcessConfig('order', complete)).toThrow(`${name} cannot be read`);
  });
});
