import { beforeAll, describe, expect, it } from '@jest/globals';
import { seededRandom } from '#protocols/seeded-random.js';
import { CustomersTruth } from '../../e2e/customers-truth.js';
import { tristate, useShop } from '../../e2e/shop.js';

const seed = 1;
const pairCount = 5;

const both = (service) => [`${service}-1`, `${service}-2`];
const database = [['postgres-1'], ['postgres-2', 'postgres-3'], ['postgres-1', 'postgres-2', 'postgres-3']];
const applications = ['order', 'inventory', 'account'].map(both);
const controlling = [both('coordinator'), both('database-failover'), both('store'), ['control-plane']];

/** Each fault takes one part of the picture away, or one instance of it. */
const stages = [
  [1, [['monolith'], ['postgres']]],
  [9, [['order-1'], ...applications, ['database-failover'], ['postgres-2', 'postgres-3']]],
  [10, [['nginx'], ['redis'], ['search'], ['order-1'], ...applications, ...controlling, ...database]],
];

function choosePairs(faults) {
  const random = seededRandom(seed);
  const choose = () => faults[Math.floor(random() * faults.length)];
  return Array.from({ length: pairCount }, () => [...new Set([...choose(), ...choose()])]);
}

describe.each(stages)('the statement of `status` at stage %i', (stage, faults) => {
  const shop = useShop(stage);
  let truth;
  beforeAll(async () => {
    truth = new CustomersTruth(shop());
    await truth.register();
  });

  const cases = [...faults, ...(stage === 10 ? choosePairs(faults) : [])];
  it.each(cases.map((names) => [names.join(', '), names]))('is true without %s', async (_, names) => {
    await truth.keepDown(names);
    try {
      const { causes } = await truth.explained();
      expect(causes.flatMap(({ parts }) => parts).filter((name) => names.includes(name))).not.toEqual([]);
    } finally {
      await truth.heal();
    }
  });
});

/** Returns the truth of a shop of its own, and the shop. */
function useTruth(stage, options) {
  const shop = useShop(stage, options);
  const used = {};
  beforeAll(async () => {
    Object.assign(used, { shop: shop(), truth: new CustomersTruth(shop()) });
    await used.truth.register();
  });
  return used;
}

/** Each statement must hold before any request has met the fault, and must then agree with the customer's answers. */
function itSays(used, cases) {
  it.each(cases)('says without %j: %s', async (names, text) => {
    const { truth } = used;
    await truth.keepDown(names);
    try {
      await truth.says(new RegExp(`^${RegExp.escape(text)}`));
      expect((await truth.explained()).causes.flatMap(({ parts }) => parts)).toEqual(
        expect.arrayContaining(names),
      );
    } finally {
      await truth.heal();
    }
  });
}

const singleServers = ['postgres.replicas=0', 'services.database-failover.replicas=0', 'store.replicas=0'];
const valueFiles = ['examples/shipping/values.yaml', 'examples/tickets/values.yaml'];

describe.each(['shared', 'separate'])('the statement with added services, in the layout %s', (layout) => {
  const used = useTruth(10, { valueFiles, settings: [...singleServers, `postgres.layout=${layout}`] });
  const ofDatabases = [
    [
      ['tickets-postgres'],
      'Requests to tickets fail: the tickets database is down. Orders, product reads and log-ins work.',
    ],
    [
      ['shipping-postgres'],
      'No order is confirmed: the shipping database is down. Product reads and log-ins work.',
    ],
    [['account-postgres'], 'Orders and log-ins fail: the account database is down. Product reads work.'],
  ];
  itSays(used, [
    [both('shipping'), 'No order is confirmed: shipping is down. Product reads and log-ins work.'],
    [both('tickets'), 'Requests to tickets fail: tickets is down. Orders, product reads and log-ins work.'],
    [
      both('inventory'),
      'No order is confirmed: inventory is down. Some product reads may fail. Log-ins work.',
    ],
    [['redis'], 'Orders, product reads and log-ins work, although redis is down. Start redis.'],
    ...(layout === 'separate' ? ofDatabases : []),
  ]);
});

describe.each([8, 9])('the statement with a cluster for each shard, at stage %i', (stage) => {
  const shards = ['shop-order-1-postgres', 'shop-order-2-postgres'];
  itSays(useTruth(stage, { settings: [...singleServers, 'postgres.layout=separate'] }), [
    [[shards[0]], 'Some orders may fail: the order-1 database is down. Product reads and log-ins work.'],
    [
      shards,
      'No order is confirmed: the order-1 database and the order-2 database are down. Product reads and',
    ],
    [['shop-account-postgres'], 'Orders and log-ins fail: the account database is down. Product reads work.'],
  ]);
});

describe.each([1, 10])('the statement under load at stage %i', (stage) => {
  const used = useTruth(stage);

  it('says that log-ins are rejected during their flood', async () => {
    const { truth } = used;
    const said = () => truth.says(/log-ins .*fail: .*rejects? requests.* Lower the load/i);
    expect(await truth.whileSending('logIns', 300, said)).toContain(503);
    await truth.heal();
  });

  async function withFault(names, [verb, ...options], work) {
    const run = async (...args) =>
      expect(await tristate(['process', ...args, '--state', used.shop.stateFolder])).toMatchObject({
        exitCode: 0,
      });
    try {
      for (const name of names) await run(verb, name, '--for', '60s', ...options);
      return await work();
    } finally {
      await run('heal');
      await used.truth.heal();
    }
  }

  it.each([
    [['slow', '--by', '400ms'], /^Orders are slow: .* Look for a busy or delayed part/, 201],
    [['fail'], /^(No order is confirmed|Most orders fail): requests fail at /, 503],
  ])('tells the fault %j from an overload', async (fault, text, status) => {
    const { truth } = used;
    const order = () => truth.whileSending('orders', 1, () => truth.says(text));
    expect(await withFault(stage === 1 ? ['monolith'] : both('order'), fault, order)).toEqual(
      new Set([status]),
    );
  });

  // The large pages that wait in the slow instance fill nginx's limit.
  if (stage === 10)
    it('says that nginx rejects a flood of which no instance learns', async () => {
      const { truth } = used;
      const flood = () =>
        truth.whileSending('pages', 250, () => truth.says(/^(Some|Most) product reads fail: nginx rejects/));
      expect(await withFault(['search'], ['slow', '--by', '2s'], flood)).toContain(503);
    });

  if (stage === 10)
    it('advises to resume a paused Redis, without and with traffic', async () => {
      const { shop, truth } = used;
      const pid = await shop.pidOf('redis');
      const text =
        'Orders, product reads and log-ins work, although redis does not respond. Resume or reconnect redis.';
      process.kill(pid, 'SIGSTOP');
      try {
        await truth.says(text);
        expect([...(await truth.whileSending('pages', 1, () => truth.explained()))]).toEqual([200]);
        await truth.says(text);
      } finally {
        process.kill(pid, 'SIGCONT');
        await truth.heal();
      }
    });
});
