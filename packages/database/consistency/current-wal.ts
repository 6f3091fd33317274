import { startPosition, type Position } from '../postgres/position.js';
import type { Members } from '../postgres/members.js';

/**
 * Location of a position in the log of the current epoch: its LSN, since LSNs continue across epochs.
 *
 * `lost`: a failover or a restore cut the log off before this position. `ahead`: this process does not know the epoch yet,
 * or the position, so that only the primary is certain to show it.
 */
export type WalLocation = bigint | 'lost' | 'ahead';

/** The write-ahead log since the latest failover. */
export class CurrentWal {
  constructor(private readonly members: Pick<Members, 'epoch' | 'endOf' | 'wasKeptWhole' | 'wasReplaced'>) {}

  get epoch(): number {
    return this.members.epoch;
  }

  locationOf({ epoch, lsn }: Position): WalLocation {
    if (lsn === startPosition.lsn) return lsn;
    const { epoch: current } = this.members;
    if (epoch > current) return 'ahead';
    if (epoch === current) return lsn === unplacedLsn ? 'ahead' : lsn;
    if (this.members.wasReplaced?.(epoch) === true) return 'lost';
    let location = lsn;
    // A later epoch may have begun before the end of the one before.
    for (let ended = epoch; ended < current; ended += 1) {
      const end = this.members.endOf(ended);
      if (end === undefined) return 'lost';
      if (location <= end) continue;
      if (this.members.wasKeptWhole?.(ended) !== true) return 'lost';
      // A position is only an upper bound. The log that was cut off had nothing that a client has written or seen.
      location = end;
    }
    // The write of an unplaced position may belong to a later epoch.
    return lsn === unplacedLsn ? 'ahead' : location;
  }

  /**
   * The earliest position that shows both. Epochs alone do not decide: a lagging server of a later epoch may
   * show less than an earlier position requires.
   */
  later(one: Position, other: Position): Position {
    const [locationOfOne, locationOfOther] = [this.locationOf(one), this.locationOf(other)];
    if (typeof locationOfOne !== 'bigint') return one;
    if (typeof locationOfOther !== 'bigint') return other;
    if (locationOfOne === startPosition.lsn) return other;
    if (locationOfOther === startPosition.lsn) return one;
    return { epoch: this.epoch, lsn: locationOfOne > locationOfOther ? locationOfOne : locationOfOther };
  }
}

/** An unknown position in its epoch: the primary failed before it could report the position of a write. */
export const unplacedLsn = 2n ** 64n - 1n;
