import { expect, it } from '@jest/globals';

import { Story } from '#protocols/trace/story-for-test.js';
import { describeTracedOrder } from './describe-traced-order.js';

it('draws an order under faults, and names the faults that had no effect', () => {
  const { events } = new Story()
    .addEvent('coordinator-1', { kind: 'fault', point: 'coordinator.decision.after-log', action: 'crash' })
    .did('inventory-1', 0, 'prepared')
    .did('inventory-1', 0, 'committed');
  const text = describeTracedOrder(
    {
      order: {
        outcome: 'CONFIRMED',
        id: 'g',
        idempotencyKey: 'key',
        servedBy: 'order-1',
        latencyMs: 1_234,
        attempts: 1,
      },
      transaction: { gid: 'g', events: [...events], log: [], missing: [] },
      verdict: { ok: true, laws: [{ name: 'invariant', ok: true, expected: '0', actual: '0' }] },
      idleFaults: ['inventory.prepare.before-reply=drop-reply'],
    },
    false,
  );
  expect(text).toMatch(/☠ crash at coordinator.decision.after-log/);
  expect(text).toMatch(/CONFIRMED {2}g {2}the client waited 1,234 ms/);
  expect(text).toMatch(/inventory 0 ms until committed/);
  expect(text.match(/the fault .* never acted/g)).toEqual([
    'the fault inventory.prepare.before-reply=drop-reply never acted',
  ]);
  expect(text).toMatch(/✓ all 1 invariants hold/);
});

it('says what each branch has done, and shows a broken invariant only beside its orders', () => {
  const { events } = new Story()
    .did('inventory-1', 0, 'applied')
    .did('account-1', 1, 'refused insufficient-funds');
  const laws = [{ name: 'no lost stock', ok: false, expected: '0', actual: '1', gids: ['guilty'] }];
  const describe = (id) =>
    describeTracedOrder(
      {
        order: { outcome: 'REJECTED', id, latencyMs: 1 },
        transaction: { gid: id, events, log: [], missing: [] },
        verdict: { ok: false, laws },
        idleFaults: [],
      },
      false,
    );
  expect(describe('guilty')).toMatch(/Stock: taken, Money: untouched\n[^]*✗ no lost stock/);
  expect(describe('healthy')).not.toContain('no lost stock');
  expect(describe('healthy')).toContain('other transactions break 1 invariant');
});

it('suggests the repair of diverged branches for the state folder of the shop', () => {
  const { events } = new Story().addEvent('coordinator-1', { kind: 'diverged', branches: [0], detail: '' });
  const traced = {
    order: { outcome: 'CONFIRMED', id: 'g', latencyMs: 1 },
    transaction: { gid: 'g', events: [...events], log: [], missing: [] },
    verdict: { ok: true, laws: [] },
    idleFaults: [],
  };
  expect(describeTracedOrder(traced, false, 'order', ' --state x')).toContain(
    '`npx tristate transaction repair g --state x`',
  );
});
