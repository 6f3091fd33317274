import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';

import { ExternalServers } from './external-servers.js';
import { chartFolder } from './repository.js';
import { chooseValues } from './topology.js';
import { readOwnValues } from './values/own-values.js';
import { readSchema } from './values/schema.js';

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

test.each([
  ['postgres.enabled=true', 'set it to false'],
  ['postgres.external.host=', 'set postgres.external.host'],
  ['postgres.replicas=2,services.database-failover.replicas=1', 'its own failover'],
  ['redis.externalUrl=', 'master name'],
  ['postgres.networkFaults=true', 'network faults'],
  ['log.level=warn', 'set TRISTATE_DATABASE_PASSWORD_FILE'],
])('%s without a password is refused: %s', async (set, advice) => {
  const { values } = await choose([set]);
  expect(() => new ExternalServers(values, {})).toThrow(advice);
});
