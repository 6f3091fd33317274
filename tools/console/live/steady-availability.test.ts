import { expect, test } from '@jest/globals';
import { SteadyAvailability } from './steady-availability.js';

const frameMs = 500;

/** Returns the statements that a page shows, if each frame has one of the given states of the primary and results. */
function show(frames) {
  const steady = new SteadyAvailability();
  const texts = frames.map(({ server = 'responding', primary = 'postgres-1', ...counts }, index) => {
    const pulse = {
      servers: { 'postgres-1': server, 'postgres-2': 'responding' },
      ...(primary === null ? { refusals: { '': 'no-primary' } } : { leases: { [primary]: 'valid' } }),
    };
    const processes = ['order', 'inventory', 'account'].map((name) => ({
      name,
      service: name,
      state: 'responding',
      pulse,
    }));
    const orders = [{ agoMs: 0, served: 0, slow: 0, rejected: 0, failed: 0, ...counts }];
    return steady.update({ nginx: 'responding', processes, clusters: [] }, { orders }, index * frameMs).text
      .en;
  });
  return texts.filter((text, index) => text !== texts[index - 1]);
}

const repeat = (count, ...frames) => Array.from({ length: count }, () => frames).flat();
const working = 'Orders, product reads and log-ins work.';

test('a failover shows its outage and its end, and not the states between them', () => {
  const promoted = { server: 'silent', primary: 'postgres-2' };
  expect(
    show([
      ...repeat(2, { served: 50 }),
      { rejected: 50 },
      ...repeat(3, { server: 'silent', rejected: 50 }),
      ...repeat(3, { server: 'silent', primary: null, failed: 50 }),
      ...repeat(4, { ...promoted, failed: 20, served: 30 }),
      ...repeat(4, { ...promoted, served: 50 }),
    ]),
  ).toEqual([
    working,
    'No order is confirmed: the database has no primary. Product reads and log-ins work. Resume or reconnect postgres-1.',
    'Orders, product reads and log-ins work, although postgres-1 does not respond. Resume or reconnect postgres-1.',
  ]);
});

test('a failover of one second shows its outage if an order has failed in it', () => {
  const promoted = { server: 'down', primary: 'postgres-2' };
  expect(
    show([{}, ...repeat(2, { server: 'down', primary: null, failed: 2 }), ...repeat(4, promoted)]),
  ).toEqual([
    working,
    'No order is confirmed: the database has no primary. Product reads and log-ins work. Start postgres-1.',
    'Orders, product reads and log-ins work, although postgres-1 is down. Start postgres-1.',
  ]);
});

test('a short silence shows nothing', () => {
  expect(show([{}, ...repeat(3, { server: 'silent' }), {}])).toEqual([working]);
});

test('troubles that alternate do not leave the statement that everything works', () => {
  expect(show(repeat(2, { failed: 50 }, { rejected: 50 })).at(-1)).toContain('No order is confirmed');
});
