import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';

import { connectionOptions } from '#database/postgres/connection-options.js';
import { externalAddress } from '#service-kit/config/environment-values.js';
import { ExternalServers } from './external-servers.js';
import { chartFolder } from '../repository.js';
import { chooseValues } from '../plan/topology.js';
import { readOwnValues } from '../plan/values/own-values.js';
import { readSchema } from '../plan/values/schema.js';

const engines = join(chartFolder, 'ci/standard-engines-values.yaml');
const passwords = { TRISTATE_DATABASE_PASSWORD_FILE: 'passwords/{database}' };

async function choose(set: string[], external = true) {
  const own = await readOwnValues({ values: [engines], set }, readSchema(chartFolder));
  return chooseValues(chartFolder, { own, external });
}

test('the values of external servers act only with --external', async () => {
  const mentionsHost = async (external: boolean) =>
    (await choose([], external)).notices.some((notice) => notice.includes('postgres.external.host'));
  expect([await mentionsHost(false), await mentionsHost(true)]).toEqual([true, false]);
});

test.each(['orders', '{database}'])('a service with the database %s gets their addresses', async (name) => {
  const { values } = await choose(['postgres.external.tls.mode=verify-full']);
  const environment = {
    TRISTATE_DATABASE_URL: `postgres://${name}@127.0.0.1:1/${name}`,
    TRISTATE_ORDER_PROTOCOL: 'saga',
  };
  expect(new ExternalServers(values, passwords).redirect({ environment }).environment).toMatchObject({
    TRISTATE_DATABASE_URL: `postgres://${name}@haproxy.example:5000/${name}?sslmode=verify-full`,
    TRISTATE_DATABASE_PASSWORD_FILE: resolve('passwords', name),
    TRISTATE_DATABASE_READ_ADDRESS: 'haproxy.example:5001',
    TRISTATE_REDIS_URL: 'redis://shop:6379',
    TRISTATE_REDIS_SENTINELS: 'sentinel-1.example:26379,sentinel-2.example:26379,sentinel-3.example:26379',
  });
});

const ownServer = 'postgres.external.databases.account.host=account.example';

test.each([
  // The port is inherited, but not the address of another cluster's replicas.
  ['account', 'account.example:5000', undefined],
  ['orders', 'haproxy.example:5000', 'haproxy.example:5001'],
])('the database %s is a cluster of its own as soon as one has an address', async (name, address, reads) => {
  const { values, notices } = await choose([ownServer]);
  const environment = { TRISTATE_DATABASE_URL: `postgres://${name}@127.0.0.1:1/${name}` };
  expect(new ExternalServers(values, passwords).redirect({ environment }).environment).toEqual({
    TRISTATE_DATABASE_URL: `postgres://${name}@${address}/${name}?sslmode=prefer`,
    TRISTATE_DATABASE_PASSWORD_FILE: resolve('passwords', name),
    TRISTATE_DATABASE_READ_ADDRESS: reads,
    TRISTATE_DATABASE_CLUSTER: name,
  });
  expect(notices.join()).not.toContain('postgres.external.databases');
});

test('a process with several databases gets the servers of each, in place of the planned ones', async () => {
  const { values } = await choose([
    'services.coordinator.replicas=0,services.control-plane.replicas=0,postgres.orderShards=2',
    'postgres.layout=separate,postgres.external.databases.orders_2.host=two.example',
    'postgres.external.databases.orders_2.port=6432',
  ]);
  const environment = {
    TRISTATE_DATABASE_URL: 'postgres://{database}@127.0.0.1:1/{database}',
    TRISTATE_DATABASE_CONTEXTS: 'orders=orders_1,orders_2',
    TRISTATE_DATABASE_SERVERS: '{}',
  };
  const redirected = new ExternalServers(values, passwords).redirect({ environment }).environment;
  expect(JSON.parse(redirected.TRISTATE_DATABASE_SERVERS)).toEqual({
    orders_1: {
      cluster: 'orders-1',
      url: 'postgres://orders_1@haproxy.example:5000/orders_1?sslmode=prefer',
      readAddress: 'haproxy.example:5001',
    },
    orders_2: { cluster: 'orders-2', url: 'postgres://orders_2@two.example:6432/orders_2?sslmode=prefer' },
  });
});

test.each([
  ['postgres.enabled=true', 'set it to false'],
  [`postgres.enabled=true,postgres.external.host=,${ownServer}`, 'postgres.external.databases is set'],
  [`postgres.external.host=,${ownServer}`, 'has no address: set postgres.external.databases.'],
  ['postgres.external.databases.order.host=a.example', 'order names no database of this stage'],
  ['postgres.layout=separate', 'all databases are at postgres.external.host'],
  ['postgres.external.host=', 'set postgres.external.host'],
  ['postgres.replicas=2,services.database-failover.replicas=1', 'its own failover'],
  ['redis.externalUrl=', 'master name'],
  ['postgres.networkFaults=true', 'network faults'],
  ['log.level=warn', 'set TRISTATE_DATABASE_PASSWORD_FILE'],
])('%s without a password is refused: %s', async (set, advice) => {
  const { values } = await choose([set]);
  expect(() => new ExternalServers(values, {})).toThrow(advice);
});

test.each([
  ['::1', '[::1]'],
  ['2001:db8::5', '[2001:db8::5]'],
  ['db.example.', 'db.example.'],
])('the host %s reaches the connections of a service', async (host, inUrl) => {
  const { values } = await choose([`postgres.external.host=${host}`, `postgres.external.readHost=${host}`]);
  const plan = { environment: { TRISTATE_DATABASE_URL: 'postgres://orders@127.0.0.1:1/orders' } };
  const { environment } = new ExternalServers(values, passwords).redirect(plan);
  expect(connectionOptions(environment.TRISTATE_DATABASE_URL)).toMatchObject({ host, port: 5000 });
  expect(externalAddress.parse(environment.TRISTATE_DATABASE_READ_ADDRESS)).toEqual({
    host: inUrl,
    port: 5001,
  });
});

test.each([
  ['postgres.external.host', 'db:5432'],
  ['postgres.external.host', 'postgres://db.example'],
  ['postgres.external.readHost', 'db..example'],
  ['postgres.external.databases.orders.host', '1::2::3'],
])('%s=%s is refused in plain words', async (key, host) => {
  const { values } = await choose([`${key}=${host}`]);
  expect(() => new ExternalServers(values, passwords)).toThrow(
    `${key} is "${host}": it must be a host name or an IP address`,
  );
});

test('a wrong address of Redis is answered with examples', async () => {
  await expect(choose(['redis.externalUrl=redis.example'])).rejects.toThrow(
    'redis.externalUrl must look like redis://redis.example:6379',
  );
});
