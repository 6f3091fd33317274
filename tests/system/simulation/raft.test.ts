import { describe, expect, it } from '@jest/globals';
import { runRaftCampaign } from './consensus/raft-campaign.js';
import { runRaftSchedule } from './consensus/raft-schedule.js';
import { raftReportOf } from './failure-report.js';

/** Fixed seeds, so that the result depends only on the code; `npm run simulate` covers more. */
const firstSeed = 1987;
const schedules = 2_000;

describe('a Raft cluster with lost, late and repeated messages, crashes, pauses, cuts and slow disks', () => {
  it('keeps its properties, and commits again after the faults', () => {
    const result = runRaftCampaign({ protocol: 'raft', firstSeed, schedules });
    if (result.failure !== undefined) throw new Error(raftReportOf(result.failure));
    expect(result.elections).toBeGreaterThan(schedules);
    expect(result.committed).toBeGreaterThan(schedules);
    expect(result.reads).toBeGreaterThan(schedules);
  });

  it('repeats a schedule by its seed', () => {
    const run = (): readonly string[] => runRaftSchedule({ seed: firstSeed, isTold: true }).history;
    expect(run()).toEqual(run());
    expect(run().length).toBeGreaterThan(10);
  });
});
