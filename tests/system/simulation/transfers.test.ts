import { describe, expect, it, jest } from '@jest/globals';
import type { CommitProtocolName } from '#protocols/commit/catalogue.js';
import { inOwnTurn } from './kernel/promise-callbacks.js';
import { coverageOf, runCampaign, type CampaignResult } from './campaign.js';
import { reportOf } from './failure-report.js';

/** The schedules need little time, unless the machine is busy. */
jest.setTimeout(120_000);

/** `npm run simulate -- --transfers` covers more. */
const schedules = 200;

function run(protocol: CommitProtocolName): Promise<CampaignResult> {
  return inOwnTurn(() => {
    const result = runCampaign({ protocol, transfers: true, firstSeed: 1987, schedules });
    if (result.failure !== undefined) throw new Error(reportOf(result.failure));
    return result;
  });
}

describe('transfers with lost, late and repeated messages, crashes, pauses and partitions', () => {
  it.each(['saga', 'tcc', '2pc', '3pc'] as const)(
    '%s keeps every invariant, and ends every transfer',
    async (protocol) => {
      const result = await run(protocol);
      expect(Math.min(result.committed, result.aborted)).toBeGreaterThan(schedules / 2);
      expect(result.refused).toBeGreaterThan(0);
      expect(result.diverged > 0).toBe(protocol === '3pc');
      const { reachable, missed } = coverageOf(result);
      expect(missed.length).toBeLessThan(reachable / 3);
    },
  );

  it('without a protocol, a first request that arrives after its retry has ended is not refused', () =>
    inOwnTurn(() => {
      const { failure } = runCampaign({ protocol: 'none', transfers: true, firstSeed: 4899, schedules: 1 });
      expect(failure).toBeUndefined();
    }));

  it('without a protocol money is lost', async () => {
    expect((await run('none')).broken).toBeGreaterThan(0);
  });
});
