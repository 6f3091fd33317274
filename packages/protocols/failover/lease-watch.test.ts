import { describe, expect, it } from '@jest/globals';
import { LeaseWatch } from './lease-watch.js';

/** A probe that is sent at `sentAtMs`. @returns the end of the lease */
function probe(
  watch: LeaseWatch,
  sentAtMs: number,
  renewal: number,
  { seenRenewal = renewal - 1, epoch = 1 } = {},
): number {
  watch.saw(renewal, sentAtMs);
  return watch.endOf({ epoch, renewal, seenRenewal, durationMs: 2_500 });
}

describe('the end of a lease, as a process sees it', () => {
  it('is unknown while the row does not change, however often it is read', () => {
    const watch = new LeaseWatch();
    expect([probe(watch, 0, 7), probe(watch, 5_000, 7)]).toEqual([-Infinity, -Infinity]);
  });

  it('is unknown after one renewal, which may have been delayed', () => {
    const watch = new LeaseWatch();
    probe(watch, 0, 7);
    expect(probe(watch, 250, 8)).toBe(-Infinity);
  });

  it('counts from the last probe before the renewal that the database failover has seen', () => {
    const watch = new LeaseWatch();
    probe(watch, 0, 7);
    probe(watch, 100, 7);
    probe(watch, 200, 8);
    expect([probe(watch, 450, 9), probe(watch, 700, 10), probe(watch, 9_000, 10)]).toEqual([
      2_600, 2_700, 2_700,
    ]);
  });

  it('is neither extended nor shortened by a late renewal of an earlier database failover', () => {
    const watch = new LeaseWatch();
    probe(watch, 0, 7);
    probe(watch, 500, 9);
    expect(probe(watch, 2_000, 10, { seenRenewal: 3 })).toBe(2_500);
  });

  it('does not pass from one epoch to the next', () => {
    const watch = new LeaseWatch();
    probe(watch, 0, 7);
    probe(watch, 500, 9);
    expect(probe(watch, 600, 10, { seenRenewal: 7, epoch: 2 })).toBe(-Infinity);
  });
});
