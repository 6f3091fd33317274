import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import type { Action } from '../group/action.js';
import { commitScenarios, observeCommit, runCommit, simulatedProtocols } from './scenarios.js';

test('each protocol meets the weaknesses of two-phase commit in its own way', () => {
  const table = commitScenarios.map((scenario) =>
    simulatedProtocols.map((protocol) => {
      const { order, heldMs, knownAfterMs } = observeCommit(protocol, scenario);
      return `${order} after ${Math.round(knownAfterMs)}, held ${Math.round(heldMs)}`;
    }),
  );
  expect(Object.fromEntries(commitScenarios.map((name, index) => [name, table[index]]))).toEqual({
    // 2PC, 3PC, TCC, saga
    'participants-block': [
      ...['committed after 5900, held 5500', 'committed after 5300, held 2600'],
      ...['committed after 5500, held 5100', 'committed after 5700, held 0'],
    ],
    'coordinator-single-point-of-failure': [
      ...['committed after 4300, held 3900', 'committed after 4300, held 2600'],
      ...['committed after 4300, held 3900', 'committed after 4700, held 0'],
    ],
    'partial-commit-messages': [
      ...['committed after 6500, held 6100', 'committed after 5200, held 2600'],
      ...['committed after 6100, held 5700', 'committed after 800, held 0'],
    ],
    'over-cautious-abort': [
      ...['aborted after 4900, held 4500', 'aborted after 5900, held 3000'],
      ...['aborted after 4900, held 4500', 'committed after 6300, held 0'],
    ],
  });
});

/** Everything that a visitor can do, and a minute to recover from it. */
const settledMs = 60_000;
const names = ['customer', 'coordinator', 'inventory', 'account', 'order'];
const anyAction = fc.oneof(
  fc.record({
    atMs: fc.nat(6_500),
    verb: fc.constant('drop' as const),
    message: fc.integer({ min: 1, max: 40 }),
  }),
  fc.record({ atMs: fc.nat(6_500), verb: fc.constant('stop' as const), member: fc.constantFrom(...names) }),
);
const undone = /^(aborted|cancelled)$/;

// 3PC can diverge when a participant is silent.
test.each(['2pc', 'tcc', 'saga'] as const)(
  'with %s, all services and the customer agree after any losses and crashes',
  async (protocol) => {
    const property = fc.property(fc.array(anyAction, { maxLength: 8 }), (faults) => {
      const starts = names.map((member): Action => ({ atMs: 10_000, verb: 'start', member }));
      const actions = [...faults, ...starts];
      const { group } = runCommit(protocol, 'over-cautious-abort', { actions, untilMs: settledMs });
      const ends = names.slice(2).map((name) => {
        const last = group.states.get(name)?.records.at(-1) as { state: string } | undefined;
        return last === undefined ? 'nothing' : undone.test(last.state) ? 'undone' : 'done';
      });
      expect(new Set(ends).size).toBe(1);
    });
    await fc.assert(property, { numRuns: 300 });
  },
);
