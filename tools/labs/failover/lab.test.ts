import { describe, expect, test } from '@jest/globals';

import { failoverLab, summarize, type FailoverResult } from './lab.js';
import type { FailoverRound } from './failover-round.js';

function round(change: Partial<FailoverRound>): FailoverRound {
  return {
    round: 1,
    from: 'postgres-1',
    to: 'postgres-2',
    epoch: 2,
    gapMs: 3_000,
    promotedMs: 2_900,
    rejoinedMs: 1_500,
    acknowledged: 400,
    lost: 0,
    ...change,
  };
}

const laws = [{ name: 'money', ok: true, expected: '0', actual: '0' }];

function judge(rounds: readonly FailoverRound[], change: Partial<FailoverResult> = {}): string[] {
  const verdicts = failoverLab.judge({
    fault: 'kill',
    synchronous: 'flush',
    rounds,
    summary: summarize(rounds),
    notAcknowledged: { 'no-primary': 12 },
    verdict: { ok: true, laws },
    failure: undefined,
    ...change,
  });
  return verdicts.map(({ code, ok }) => `${code} ${ok}`);
}

test('the summary adds up the losses, and keeps the longest gap', () => {
  const rounds = [round({}), round({ gapMs: 4_500, lost: 3 }), round({ gapMs: 2_000, lost: 2 })];
  expect(summarize(rounds)).toMatchObject({
    rounds: 3,
    acknowledged: 1_200,
    lost: 5,
    roundsWithLoss: 2,
    gapMs: { p50: 3_000, p99: 4_500, max: 4_500 },
  });
});

describe('the lab fails', () => {
  const lossy = [round({ lost: 1 })];

  test('if a synchronous mode has lost an order', () => {
    expect(judge([round({})])).toEqual(['nothing-lost true', 'invariants true']);
    expect(judge(lossy)).toEqual(['lost false', 'invariants true']);
    expect(judge(lossy, { synchronous: 'none' })).toEqual(['lost-asynchronously true', 'invariants true']);
  });

  test('if an invariant is violated or unknown, or a round did not end', () => {
    expect(judge([round({})], { verdict: { ok: false, laws } })).toContain('invariants false');
    expect(judge([round({})], { verdict: undefined })).toContain('invariants false');
    expect(judge([round({})], { failure: { reason: 'stuck' } })).toContain('unfinished false');
  });
});
