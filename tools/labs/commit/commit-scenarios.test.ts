import { describe, expect, it } from '@jest/globals';
import { Story } from '#protocols/trace/story-for-test.js';
import { commitScenarios } from './commit-scenarios.js';
import { comparisonTable } from './comparison.js';
import type { CommitAct } from './lab.js';
import { faultsOf } from './perform-act.js';
import { holdsOf } from '#protocols/trace/measure.js';

describe('the scenarios of the commit lab', () => {
  it('name faults that there are, and end in less than 40 s', () => {
    for (const { acts } of commitScenarios) {
      for (const act of acts) expect(faultsOf(act)).toHaveLength(act.faults.length);
      const othersMs = 4_000;
      const maxDurationMs = acts.reduce((sum, { faultTtlMs }) => sum + faultTtlMs + othersMs, 0);
      expect(maxDurationMs).toBeLessThanOrEqual(40_000);
    }
  });

  it('each have a counterpart in another protocol', () => {
    for (const { acts, isLastPiece } of commitScenarios) {
      expect(acts.at(isLastPiece ? -1 : 0)?.protocol).toBe('2pc');
      expect(acts.some(({ protocol }) => protocol !== '2pc')).toBe(true);
    }
  });
});

describe('the comparison', () => {
  it('shows for each act what was measured', () => {
    const [scenario] = commitScenarios;
    const order = {
      outcome: 'CONFIRMED',
      idempotencyKey: '',
      servedBy: '',
      latencyMs: 6_012,
      attempts: 1,
    } as const;
    const rival = {
      ...order,
      outcome: 'REJECTED',
      code: 'participant-unavailable',
      latencyMs: 3_001,
    } as const;
    const { events } = new Story()
      .did('inventory-1', 0, 'prepared')
      .after(5_999.9)
      .did('inventory-1', 0, 'committed');
    const verdict = { ok: true, laws: [] };
    const measured = { order, rival, events, holds: holdsOf(events), log: [], missing: [], verdict };
    const acts = (scenario?.acts ?? []).map((act, index): CommitAct => ({
      ...act,
      ...measured,
      scenario: 'participants-block',
      number: index + 1,
    }));
    expect(comparisonTable(acts).split('\n')).toEqual([
      "     order      client's wait  inventory held  account held  order held  the other order                               invariants",
      '2pc  CONFIRMED  6,012 ms       6,000 ms        -             -           REJECTED participant-unavailable in 3,001 ms  hold',
      '3pc  CONFIRMED  6,012 ms       6,000 ms        -             -           REJECTED participant-unavailable in 3,001 ms  hold',
      'tcc  CONFIRMED  6,012 ms       6,000 ms*       -             -           REJECTED participant-unavailable in 3,001 ms  hold',
      '* a reservation, not a lock',
    ]);
  });
});
