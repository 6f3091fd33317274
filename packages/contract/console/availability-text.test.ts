import { describe, expect, test } from '@jest/globals';
import { builtInDeclarations } from '../declarations.js';
import { expectFromParts } from './availability-parts.js';
import { resultOf } from './availability-results.js';
import { describeAvailability } from './availability-text.js';
import { deriveAvailability, resultsOfInstances } from './availability.js';

const both = (service) => [`${service}-1`, `${service}-2`];
const pairs = ['order', 'inventory', 'account', 'coordinator', 'database-failover'];
const stage10 = [...pairs.flatMap(both), 'search', 'control-plane'];
const postgres = ['postgres-1', 'postgres-2', 'postgres-3'];
const servers10 = [...postgres, 'redis', 'store-1', 'store-2', 'store-3'];

/** The reports of a shop in which `down` and `silent` do not respond, and each process adds `more` to its pulse. */
function tell(
  { down = [], silent = [], more = {}, names = stage10, servers = servers10, atNginx, ...rest },
  language = 'en',
) {
  const stateOf = (name) => (down.includes(name) ? 'down' : silent.includes(name) ? 'silent' : 'responding');
  const active = names.find((name) => name.startsWith('coordinator') && stateOf(name) === 'responding');
  const processes = names.map((name) => {
    const service = name.replace(/-\d$/, '');
    const used = Array.isArray(servers) ? servers : (servers[service] ?? []);
    const pulse = {
      servers: Object.fromEntries(used.map((server) => [server, stateOf(server)])),
      ...(name === active && { term: 1 }),
      ...more,
      ...rest.pulses?.[name],
    };
    return { name, service, state: stateOf(name), pulse: stateOf(name) === 'responding' ? pulse : undefined };
  });
  const expected = expectFromParts({ nginx: stateOf('nginx'), processes, clusters: [], ...rest });
  const results = atNginx ?? resultsOfInstances(processes);
  return describeAvailability(deriveAvailability(expected, results, processes), language);
}

function check(cases) {
  test.each(cases.map(([shop, sentence]) => [sentence, shop]))('%# says: %s', (sentence, shop) => {
    expect(tell(shop)).toContain(sentence);
    expect(tell(shop, 'zh').replace(/[\w-]+\d/g, '')).not.toMatch(/[a-z]{2,} [a-z]{2,}/i);
  });
}

const noPrimary = { refusals: { '': 'no-primary' } };
const waiting = (servers, mode = 'hot') => [
  { name: '', mode, waiting: { lostPrimary: 'postgres-1', servers } },
];
const declarations = {
  ...builtInDeclarations,
  shipping: { routes: ['/api/shipments'], orderBranch: 'bookShipment' },
  'store-tickets': { routes: ['/api/tickets'], calls: ['coordinator'] },
};
const added = { names: [...stage10, ...both('shipping'), 'store-tickets'], more: { declarations } };
const separate = {
  ...added,
  servers: Object.fromEntries(
    [...pairs, 'shipping', 'store-tickets'].map((service) => [service, [`${service}-postgres`]]),
  ),
};
const shards = ['shop-order-1-postgres', 'shop-order-2-postgres'];
const clusters = {
  order: ['shop-order-1', 'shop-order-2'],
  inventory: ['shop-inventory'],
  account: ['shop-account'],
};
const stage8 = {
  names: both('monolith'),
  servers: [...shards, 'shop-inventory-postgres', 'shop-account-postgres'],
  more: { clusters },
};
const stage3 = { names: both('monolith'), servers: ['postgres'], nginx: undefined };

describe('without traffic, the declared dependencies decide', () => {
  check([
    [{}, 'Orders, product reads and log-ins work.'],
    [
      { down: ['postgres-1', 'postgres-3'], more: { refusals: { '': 'no-synchronous-replica' } } },
      'No order is confirmed: no replica of the database can confirm a write. Product reads and log-ins work. Start postgres-1 and postgres-3.',
    ],
    [{ down: ['postgres-1'], more: noPrimary }, 'confirmed: the database has no primary.'],
    [
      { silent: ['postgres-1'], more: { leases: { 'postgres-1': 'valid' } } },
      'the database has no primary. Product reads and log-ins work. Resume or reconnect postgres-1.',
    ],
    [
      { down: ['postgres-1', 'postgres-2'], more: noPrimary, clusters: waiting(['postgres-2']) },
      'may replace the lost primary. Product reads and log-ins work. Start postgres-1 and postgres-2.',
    ],
    [
      { down: ['postgres-1'], more: noPrimary, clusters: waiting([], 'cold') },
      'may replace the lost primary',
    ],
    [{ down: ['postgres-1', 'store-1', 'store-2'], more: noPrimary }, 'no primary; the store has no quorum'],
    [{ down: both('database-failover'), more: noPrimary }, 'no primary; database-failover is down.'],
    [
      { more: { leases: { 'postgres-1': 'valid' } }, pulses: { 'order-1': noPrimary } },
      'Some orders may fail: order-1 has no primary.',
    ],
    [
      { down: postgres, more: noPrimary },
      'Orders and log-ins fail: the database is down. Some product reads may fail.',
    ],
    [
      { down: both('coordinator') },
      'No order is confirmed: coordinator is down. Product reads and log-ins work.',
    ],
    [{ more: { term: undefined } }, 'No order is confirmed: no coordinator has taken over yet.'],
    [{ down: both('inventory') }, 'inventory is down. Some product reads may fail. Log-ins work.'],
    [
      { down: [...both('inventory'), 'search'] },
      'Orders and product reads fail: inventory and search are down.',
    ],
    [{ down: ['account-1'], silent: ['account-2'] }, 'Start account-1. Resume or reconnect account-2.'],
    [{ silent: ['nginx'] }, 'log-ins fail: nginx does not respond. Resume or reconnect nginx.'],
    [{ down: ['store-1', 'store-3'] }, 'log-ins work, although the store has no quorum'],
    [{ down: ['search'] }, 'log-ins work, although search is down. Start search.'],
    [{ silent: ['redis'] }, 'log-ins work, although redis does not respond. Resume or reconnect redis.'],
    [{ down: ['control-plane'], silent: ['order-1'] }, 'Some orders may fail: order-1 does not respond'],
    [
      { silent: ['search', 'control-plane'] },
      'Product reads are slow: most responses of search are late. Orders and',
    ],
    [{ pulses: { 'order-1': { overloaded: true } } }, 'Orders, product reads and log-ins work.'],
    [
      { ...added, down: both('shipping') },
      'No order is confirmed: shipping is down. Product reads and log-ins work.',
    ],
    [{ ...added, down: ['store-tickets'] }, 'Requests to store-tickets fail: store-tickets is down. Orders,'],
    [{ ...separate, down: ['shipping-postgres'] }, 'No order is confirmed: the shipping database is down.'],
    [
      { ...separate, down: ['store-tickets-postgres'] },
      'fail: the store-tickets database is down. Orders, product reads and log-ins work. Start store-tickets-postgres.',
    ],
    [
      { ...stage8, down: [shards[1]] },
      'Some orders may fail: the order-2 database is down. Product reads and log-ins',
    ],
    [{ ...stage8, down: shards }, 'No order is confirmed: the order-1 database and the order-2 database are'],
    [
      { ...stage8, down: ['shop-account-postgres'] },
      'log-ins fail: the account database is down. Product reads work.',
    ],
    [{ ...stage3, down: ['postgres'] }, 'Orders, product reads and log-ins fail: the database is down.'],
    [
      { ...stage3, down: ['monolith-1'] },
      'Some orders, product reads and log-ins may fail: monolith-1 is down.',
    ],
    [{ ...stage3, down: both('monolith') }, 'Orders, product reads and log-ins fail: monolith is down.'],
    [{ names: [] }, 'It is unknown whether orders, product reads and log-ins work'],
  ]);
});

const tally = (counts, agoMs = 100) => ({ agoMs, served: 0, slow: 0, rejected: 0, failed: 0, ...counts });
const orders = (...tallies) => ({ atNginx: { orders: tallies } });
const atOrder = (counts) => ({ pulses: { 'order-1': { results: { orders: [tally(counts)] } } } });

describe('with traffic, the results decide', () => {
  check([
    [orders(tally({ rejected: 20 })), 'No order is confirmed: nginx rejects requests to shed load.'],
    [atOrder({ rejected: 20, served: 80 }), 'Some orders fail: order rejects requests'],
    [atOrder({ rejected: 96, served: 4 }), 'Most orders fail: order rejects requests'],
    [
      { atNginx: { pages: [tally({ served: 9 })] }, silent: ['search', 'control-plane'] },
      'Orders, product reads and log-ins work, although',
    ],
    [
      atOrder({ slow: 9 }),
      'Orders are slow: most responses of order are late. Product reads and log-ins work. Look',
    ],
    [
      atOrder({ failed: 9 }),
      'requests fail at order. Product reads and log-ins work. Read the logs of order.',
    ],
    [
      { atNginx: { logIns: [tally({ rejected: 20 })], pages: [tally({ slow: 9 })] }, silent: ['redis'] },
      'to shed load. Product reads are slow: most responses of nginx are late. Orders work, although redis does not',
    ],
    [orders(tally({ failed: 3 })), 'Orders, product reads and log-ins work.'],
    [orders(tally({ failed: 5, served: 500 })), 'Orders, product reads and log-ins work.'],
    [orders(tally({ failed: 20 }, 6_000)), 'Orders, product reads and log-ins work.'],
    [orders(tally({ failed: 20 }, 2_500), tally({ served: 1 })), 'Orders, product reads and log-ins work.'],
    [
      { ...orders(tally({ rejected: 20 })), down: both('coordinator') },
      'confirmed: coordinator is down. Product reads',
    ],
    [
      { ...orders(tally({ served: 20 }, 1_500)), down: both('order') },
      'No order is confirmed: order is down.',
    ],
    [{ ...orders(tally({ served: 20 })), silent: both('order') }, 'log-ins work, although order does not'],
    [{ ...orders(tally({ served: 20 })), ...stage8, down: [shards[0]] }, 'Some orders may fail'],
  ]);
});

test.each([
  ['orders', 201, undefined, 20, 'served'],
  ['orders', 201, undefined, 400, 'slow'],
  ['orders', 202, undefined, 2_000, 'failed'],
  ['orders', 409, 'participant-unavailable', 20, 'failed'],
  ['orders', 409, 'out-of-stock', 20, undefined],
  ['orders', 401, 'unauthenticated', 20, undefined],
  ['orders', 429, 'too-many-orders', 20, 'rejected'],
  ['orders', 503, 'no-primary', 20, 'failed'],
  ['pages', 404, 'not-found', 20, 'served'],
  ['pages', 499, undefined, 20, undefined],
  ['pages', 499, undefined, 3_000, 'failed'],
  ['logIns', 401, 'wrong-credentials', 400, 'served'],
  ['logIns', 429, 'too-many-log-ins', 20, undefined],
])('%s with %i %s after %i ms count as %s', (activity, status, code, tookMs, result) => {
  expect(resultOf(activity, { status, code, tookMs })).toBe(result);
});
