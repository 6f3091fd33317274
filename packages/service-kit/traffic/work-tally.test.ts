import { expect, it } from '@jest/globals';
import { workTally } from './work-tally.js';

it.each([
  [200, undefined, 1, 0],
  [202, undefined, 1, 0],
  [409, 'out-of-stock', 1, 0],
  [409, 'participant-unavailable', 1, 0],
  [429, 'too-many-orders', 0, 0],
  [503, 'overloaded', 0, 0],
  [503, 'injected-failure', 0, 1],
  [503, 'no-primary', 0, 1],
  [500, undefined, 0, 1],
  [504, 'write-unconfirmed', 0, 1],
])(
  '%i %s counts as %i served and %i failed for the ejection of an instance',
  (status, code, served, failed) => {
    workTally.countStatus(status, code);
    expect(workTally.take()).toEqual({ served, failed });
  },
);
