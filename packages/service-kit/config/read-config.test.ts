import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { readDatabaseConfig } from './database-config.js';
import { readInstanceConfig } from './instance-config.js';
import { readSecrets } from './read-secrets.js';
import { readTransportConfig } from './transport-config.js';
import { newTempFolder } from '../../../tests/support/run/temp-folder.js';

const readInstance = (environment) => readInstanceConfig({ name: 'order' }, environment);
const readTransport = (environment) => readTransportConfig({}, environment);
const readDatabases = (environment) => readDatabaseConfig({}, environment);

describe('the configuration of a module', () => {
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
      TRISTATE_PEERS: 'inventory=127.0.0.1:5001,127.0.0.1:5002;coordinator=127.0.0.1:5003',
    };
  });

  it('is parsed, with defaults for optional keys', () => {
    const http = { host: '127.0.0.1', port: 3000 };
    expect(readInstance(complete)).toMatchObject({ name: 'order-1', stage: 10, http, logLevel: 'info' });
    const { peers, ...rest } = readTransport(complete);
    expect(rest).toMatchObject({ transport: 'grpc', callAddress: { host: '127.0.0.1', port: 5000 } });
    expect([...peers]).toEqual([
      ['inventory', ['127.0.0.1:5001', '127.0.0.1:5002']],
      ['coordinator', ['127.0.0.1:5003']],
    ]);
  });

  it('lists the invalid variables of other modules too, but not their missing variables', () => {
    const environment = { TRISTATE_TRANSPORT: 'pigeon', TRISTATE_DATABASE_POOL_SIZE: '1' };
    expect(() => readTransport(environment)).toThrow(
      /^The configuration is wrong:\n {2}TRISTATE_TRANSPORT: .*\n {2}TRISTATE_DATABASE_POOL_SIZE: .*$/,
    );
  });

  it('ignores the invalid variable of a module that the process does not use', () => {
    expect(readTransport({ TRISTATE_DATABASE_POOL_SIZE: '1' }).transport).toBe('grpc');
  });

  it('takes an option before its variable', () => {
    expect(readTransportConfig({ transport: 'in-process' }, complete).transport).toBe('in-process');
    const url = 'postgres://me:secret@own:5432/mine';
    expect(readDatabaseConfig({ url }, complete).database).toMatchObject({
      connectionString: url,
      members: [],
    });
  });

  it('says how to start a service that runs without a shop', () => {
    expect(() => readInstance({})).toThrow('start it with `npx tristate up --values FILE`');
  });

  it('contains secrets from files, and the file of the password', () => {
    const { database } = readDatabases(complete);
    expect(readSecrets(folder, 'order').tokenKey).toBe(`token-key-${'x'.repeat(64)}`);
    const url = new URL(database?.connectionString ?? '');
    expect(url.searchParams.get('password-file')).toBe(join(folder, 'password'));
    expect(url.username).toBe('orders');
  });

  it('contains the databases of its contexts, each with its own role and password', () => {
    for (const name of ['account', 'order_1', 'order_2'])
      writeFileSync(join(folder, `${name}.password`), `secret of ${name}\n`);
    const addressOf = (name: string): string =>
      `postgres://${name}@127.0.0.1:5432/${name}?password-file=${join(folder, name)}.password`;
    const { database, contexts } = readDatabases({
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
      readDatabases({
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

  it.each([
    [readInstance, { NAME: 'Order 1', STAGE: '11', HTTP_ADDRESS: 'localhost', LOG_LEVEL: 'loud' }],
    [readTransport, { CALL_ADDRESS: '127.0.0.1:70000', TRANSPORT: 'smoke' }],
    [readTransport, { PEERS: 'shop=127.0.0.1:1' }],
    [
      readDatabases,
      { DATABASE_URL: 'mysql://x@127.0.0.1/x', DATABASE_POOL_SIZE: '1', DATABASE_CONTEXTS: 'orders=' },
    ],
  ])('is rejected by %p with the names of all invalid keys of %j', (read, values) => {
    const bad = Object.fromEntries(
      Object.entries(values).map(([name, value]) => [`TRISTATE_${name}`, value]),
    );
    for (const key of Object.keys(bad)) expect(() => read({ ...complete, ...bad })).toThrow(`${key}:`);
  });

  it.each(['TRISTATE_NAME', 'TRISTATE_STAGE', 'TRISTATE_HTTP_ADDRESS'])(
    'is rejected with the name of the missing key %s',
    (key) => {
      expect(() => readInstance({ ...complete, [key]: undefined })).toThrow(key);
    },
  );

  it('is rejected if it belongs to another service', () => {
    expect(() => readInstanceConfig({ name: 'account' }, complete)).toThrow('this is the account process');
  });

  it('is rejected if a database has no password file', () => {
    const environment = { ...complete, TRISTATE_DATABASE_PASSWORD_FILE: undefined };
    expect(() => readDatabases(environment)).toThrow('TRISTATE_DATABASE_PASSWORD_FILE is missing');
  });

  it.each([
    ['sslmode=perhaps', 'must be one of disable, prefer, require, verify-ca, verify-full'],
    ['sslmode=verify-full&sslrootcert=/no/such/file', '/no/such/file'],
  ])('is rejected if the database cannot be reached with %s', (parameters, complaint) => {
    const url = `postgres://orders@127.0.0.1:5432/orders?${parameters}`;
    expect(() => readDatabases({ ...complete, TRISTATE_DATABASE_URL: url })).toThrow(complaint);
  });

  it.each(['{', '{"coordinator":"secret"}', '{"no body":"' + 'a'.repeat(64) + '"}'])(
    'is rejected if the callers have no valid hashes of their keys: %s',
    (content) => {
      expect(readSecrets(folder, 'order').callers).toEqual({ coordinator: 'a'.repeat(64) });
      writeFileSync(join(folder, 'callers.json'), content);
      expect(() => readSecrets(folder, 'order')).toThrow('SHA-256 of its key');
      rmSync(join(folder, 'callers.json'));
      expect(() => readSecrets(folder, 'order')).toThrow('it says who may call');
    },
  );

  it.each(secrets)('is rejected if the %s is missing or too short', (name) => {
    writeFileSync(join(folder, name), 'changeme');
    expect(() => readSecrets(folder, 'order')).toThrow(`${name} is shorter than 32 characters`);
    rmSync(join(folder, name));
    expect(() => readSecrets(folder, 'order')).toThrow(`${name} cannot be read`);
  });
});
