import { describe, expect, it } from '@jest/globals';
import { runRaftCampaign } from '../../../simulation/consensus/raft-campaign.js';
import { runRaftSchedule } from '../../../simulation/consensus/raft-schedule.js';
import { plantedBugs } from '../planted-bugs.js';

const maxSchedules = 50_000;
const deadlineMs = 600_000;

/**
 * Tests the simulation itself: a known schedule must find each known bug. A change of the core can change the schedules.
 * The test then fails, and first searches for a new seed for planted-bugs.ts, which takes minutes.
 */
describe('the simulation of Raft finds known bugs', () => {
  it.each(plantedBugs)(
    '$bug',
    ({ bug, newRaft, seed, violates }) => {
      const found = runRaftSchedule({ seed, newRaft }).violation?.property;
      if (found !== violates) {
        const { failure } = runRaftCampaign({
          protocol: 'raft',
          firstSeed: 1,
          schedules: maxSchedules,
          newRaft,
        });
        console.log(`${bug}: ${failure ?? `not found within ${maxSchedules} schedules`}`);
      }
      expect(found).toBe(violates);
      expect(runRaftSchedule({ seed }).violation).toBeUndefined();
    },
    deadlineMs,
  );
});
