import { describe, expect, it } from '@jest/globals';
import { runRaftSchedule } from '../../../simulation/consensus/raft-schedule.js';
import { plantedBugs } from '../planted-bugs.js';

/**
 * Tests the simulation itself: a known schedule must find each known bug. After a change of the core, on-demand/ finds
 * new seeds.
 */
describe('the simulation of Raft finds known bugs', () => {
  it.each(plantedBugs)('$bug', ({ newRaft, seed, violates }) => {
    expect(runRaftSchedule({ seed, newRaft }).violation?.property).toBe(violates);
    expect(runRaftSchedule({ seed }).violation).toBeUndefined();
  });
});
