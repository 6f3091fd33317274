import { describe, expect, it } from '@jest/globals';
import { runRaftCampaign } from '../../../simulation/consensus/raft-campaign.js';
import { plantedBugs } from '../planted-bugs.js';

const maxSchedules = 50_000;
const deadlineMs = 600_000;

/** Takes minutes. Prints the seeds for planted-bugs.ts. */
describe(`each known bug of Raft is found within ${maxSchedules} schedules`, () => {
  it.each(plantedBugs)(
    '$bug',
    ({ bug, newRaft }) => {
      const { failure } = runRaftCampaign({
        protocol: 'raft',
        firstSeed: 1,
        schedules: maxSchedules,
        newRaft,
      });
      console.log(`${bug}: ${failure ?? 'not found'}`);
      expect(failure).toBeDefined();
    },
    deadlineMs,
  );
});
