import { expect, test } from '@jest/globals';
import { deriveAvailability } from './availability.js';
import { describeAvailability } from './availability-text.js';

const pairs = ['order', 'inventory', 'account', 'coordinator', 'database-failover'];
const stage10 = [...pairs.flatMap((one) => [`${one}-1`, `${one}-2`]), 'search', 'control-plane'];
const postgres = ['postgres-1', 'postgres-2', 'postgres-3'];
const servers10 = [...postgres, 'redis', 'store-1', 'store-2', 'store-3'];

/** The reports of a shop in which `down` and `silent` do not respond, and each process adds `more` to its pulse. */
function tell(
  { down = [], silent = [], more = {}, names = stage10, servers = servers10, ...rest },
  language = 'en',
) {
  const stateOf = (name) => (down.includes(name) ? 'down' : silent.includes(name) ? 'silent' : 'responding');
  const active = names.find((name) => name.startsWith('coordinator') && stateOf(name) === 'responding');
  const pulse = {
    startedAtMs: 1,
    work: { failures: 0 },
    requests: [0, 0, 0],
    servers: Object.fromEntries(servers.map((name) => [name, stateOf(name)])),
  };
  const processes = names.map((name) => ({
    name,
    service: name.replace(/-\d$/, ''),
    state: stateOf(name),
    pulse: { ...pulse, ...(name === active && { term: 1 }), ...more, ...rest.pulses?.[name] },
    earlier: pulse,
  }));
  const availability = deriveAvailability({ nginx: stateOf('nginx'), processes, clusters: [], ...rest });
  return describeAvailability(availability, language);
}

const noPrimary = { refusals: { '': 'no-primary' } };
const waiting = (servers, mode = 'hot') => [
  { name: '', mode, waiting: { lostPrimary: 'postgres-1', servers } },
];

const cases = [
  [{}, 'Orders, pages and log-ins work.'],
  [
    { down: ['postgres-1', 'postgres-3'], more: { refusals: { '': 'no-synchronous-replica' } } },
    'Orders wait: no replica can confirm a write. Pages and log-ins work. Start postgres-1 or postgres-3.',
  ],
  [{ down: ['postgres-1'], more: noPrimary }, 'the database has no primary yet.'],
  [
    { down: ['postgres-1', 'postgres-2'], more: noPrimary, clusters: waiting(['postgres-2']) },
    'no running replica is certain to have every confirmed order. Pages and log-ins work. Start postgres-1 or postgres-2.',
  ],
  [{ down: ['postgres-1'], more: noPrimary, clusters: waiting([], 'cold') }, 'its failover is manual'],
  [{ down: ['postgres-1', 'store-1', 'store-2'], more: noPrimary }, 'no quorum to appoint one'],
  [{ down: ['database-failover-1', 'database-failover-2'], more: noPrimary }, 'no database failover renews'],
  [{ down: postgres, more: noPrimary }, 'no server of the database responds. Some pages may fail.'],
  [{ down: ['coordinator-1', 'coordinator-2'] }, 'Orders wait: no instance of coordinator responds.'],
  [{ more: { term: undefined } }, 'Orders wait: no coordinator has taken over yet.'],
  [{ down: ['account-1'], silent: ['account-2'] }, 'Pages work. Start account-1.'],
  [{ silent: ['nginx'] }, 'passes through it. Resume or reconnect nginx.'],
  [{ down: ['store-1', 'store-3'] }, 'log-ins work: the store has no quorum'],
  [{ down: ['redis', 'order-1'] }, 'takes its reads; order-1 does not respond, and others do the work.'],
  [{ down: ['control-plane'], silent: ['order-1'] }, 'Some orders may fail: order-1 does not respond'],
  [{ pulses: { 'order-1': { overloaded: true } } }, 'Some orders and pages may fail: order is overloaded'],
  [
    { silent: ['coordinator-1', 'coordinator-2'], pulses: { 'order-1': { overloaded: true } } },
    'Orders wait: no instance of coordinator responds. Pages and log-ins work.',
  ],
  [
    { pulses: { 'order-2': { work: { failures: 9 } } } },
    'It is unknown whether orders work: requests fail at order-2',
  ],
  [{ names: [...stage10, 'shipping'], down: ['shipping'] }, 'so its own routes fail. Start shipping.'],
  [
    { names: ['monolith'], servers: ['postgres'], down: ['postgres'], nginx: undefined },
    'Orders, pages and log-ins fail',
  ],
  [
    { servers: ['shop-order-1-postgres', 'shop-order-2-postgres'], down: ['shop-order-2-postgres'] },
    'Some orders may fail: no server of the order-2 database responds. Pages and log-ins work.',
  ],
  [{ processes: [] }, 'It is unknown whether orders, pages and log-ins work'],
];

test.each(cases)('%j says: %s', (shop, sentence) => {
  expect(tell(shop)).toContain(sentence);
  expect(tell(shop, 'zh').replace(/[\w-]+\d/g, '')).not.toMatch(/[a-z]{2,} [a-z]{2,}/i);
});
