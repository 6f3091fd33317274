import { describe, expect, it, jest } from '@jest/globals';
import type { CommitProtocolName } from '#protocols/commit/catalogue.js';
import { inOwnTurn } from '../../simulation/kernel/promise-callbacks.js';
import type { Invariant } from '../../simulation/invariants/violation.js';
import { runSchedule } from '../../simulation/schedule.js';
import { mutations } from '../planted-bugs.js';

/** The schedules need little time, unless the machine is busy. */
jest.setTimeout(120_000);

const maxSchedules = 20_000;
const usualSeed = 1987;

function firstViolation(
  protocol: CommitProtocolName,
  firstSeed: number,
  without: string[],
): Invariant | undefined {
  for (let seed = firstSeed; seed < firstSeed + maxSchedules; seed++) {
    const { violation } = runSchedule({ protocol, seed, without });
    if (violation !== undefined) return violation.invariant;
  }
  return undefined;
}

/** Tests the simulation itself. */
describe('the simulation detects that', () => {
  it.each(mutations)('$bug ($of)', async ({ of, plant, firstSeed = usualSeed, breaks, needsClusters }) => {
    const without = needsClusters === true ? [] : ['separate-clusters'];
    const restore = plant();
    try {
      expect(breaks).toContain(await inOwnTurn(() => firstViolation(of, firstSeed, without)));
    } finally {
      restore();
    }
  });
});
