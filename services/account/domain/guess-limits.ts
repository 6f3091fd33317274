import { LRUCache } from 'lru-cache';
import { AttemptLimit } from '#service-kit/auth/attempt-limit.js';

export interface Guesser {
  readonly owner: string;
  /** The client's IP address, which it may have chosen freely. */
  readonly address: string;
  /** A valid proof of `DeviceProofs` for this owner. */
  readonly device?: string | undefined;
}

/** A little above the ten failures of one address, so that a single address cannot lock out the others. */
const maxFailuresPerOwner = 12;
const maxKnownAddresses = 10_000;

/**
 * Limits the guesses at each owner's password. A known device has a limit of its own, which no stranger can use up. All
 * other callers share two limits for each owner: one for the addresses from which the owner has logged in, and one for
 * the rest. So a further address brings no further guess.
 */
export class GuessLimits {
  private readonly ofCaller: AttemptLimit;
  private readonly ofOwner: AttemptLimit;
  private readonly knownAddresses = new LRUCache<string, true>({ max: maxKnownAddresses });

  constructor(nowMs: () => number = Date.now) {
    this.ofCaller = new AttemptLimit(nowMs);
    this.ofOwner = new AttemptLimit(nowMs, maxFailuresPerOwner);
  }

  /** Returns the time until the next guess may be checked; 0 if that is now. */
  waitMs(guesser: Guesser): number {
    return Math.max(...this.limitsOf(guesser).map(([limit, key]) => limit.waitMs(key)));
  }

  countFailure(guesser: Guesser): void {
    for (const [limit, key] of this.limitsOf(guesser)) limit.countFailure(key);
  }

  noteSuccess(guesser: Guesser): void {
    this.knownAddresses.set(pairOf(guesser), true);
  }

  private limitsOf(guesser: Guesser): [limit: AttemptLimit, key: string][] {
    if (guesser.device !== undefined) return [[this.ofCaller, guesser.device]];
    const pair = pairOf(guesser);
    const group = this.knownAddresses.has(pair) ? 'known' : 'unknown';
    return [
      [this.ofCaller, pair],
      [this.ofOwner, `${group} ${guesser.owner}`],
    ];
  }
}

function pairOf({ address, owner }: Guesser): string {
  return `${address} ${owner}`;
}
