import { describe, expect, it } from '@jest/globals';
import { runRaftCampaign } from '../../system/simulation/consensus/raft-campaign.js';
import { inOwnTurn } from '../../system/simulation/kernel/promise-callbacks.js';
import { runCampaign } from '../../system/simulation/campaign.js';
import { raftReportOf, reportOf } from '../../system/simulation/failure-report.js';

/** Other seeds than those of tests/system/simulation, which runs many more schedules. */
const firstSeed = 100_000;

describe('a sample of simulated schedules with faults', () => {
  it.each(['saga', 'tcc', '2pc', '3pc'] as const)('keeps the invariants under %s', async (protocol) => {
    for (const transfers of [false, true]) {
      const result = await inOwnTurn(() => runCampaign({ protocol, transfers, firstSeed, schedules: 40 }));
      if (result.failure !== undefined) throw new Error(reportOf(result.failure));
      expect(Math.min(result.committed, result.aborted)).toBeGreaterThan(0);
    }
  });

  it('keeps the properties of Raft', () => {
    const result = runRaftCampaign({ protocol: 'raft', firstSeed, schedules: 100 });
    if (result.failure !== undefined) throw new Error(raftReportOf(result.failure));
    expect(result.committed).toBeGreaterThan(0);
  });
});
