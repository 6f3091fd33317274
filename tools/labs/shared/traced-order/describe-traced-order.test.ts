import { expect, it } from '@jest/globals';

import { parseFault, type WrittenFault } from './fault-syntax.js';
import { Story } from '#protocols/trace/story-for-test.js';
import { describeTracedOrder } from './describe-traced-order.js';

const written = (text: string): WrittenFault => {
  const parsed = parseFault(text);
  if (!parsed.ok) throw new Error(parsed.problem);
  return parsed.fault;
};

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
    },
    [
      written('coordinator.decision.after-log=crash'),
      written('inventory.prepare.before-reply=drop-reply'),
      written('coordinator.takeover.before-log=error'),
    ],
    false,
  );
  expect(text).toMatch(/☠ crash at coordinator.decision.after-log/);
  expect(text).toMatch(/CONFIRMED {2}g {2}the client waited 1,234 ms/);
  expect(text).toMatch(/inventory 0 ms until committed/);
  expect(text.match(/the fault at .* never acted/g)).toEqual([
    'the fault at inventory.prepare.before-reply never acted',
  ]);
  expect(text).toMatch(/✓ all 1 invariants hold/);
});
