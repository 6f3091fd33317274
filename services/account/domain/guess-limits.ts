import { createHmac, randomBytes } from 'node:crypto';
import { LRUCache } from 'lru-cache';
import { AttemptLimit } from '#service-kit/auth/attempt-limit.js';

export interface Guess {
  readonly owner: string;
  readonly password: string;
  /** The client's IP address, which it may have chosen freely. */
  readonly address: string;
  /** Hash of the addresses of the client and its proxies. It differs for a client that only claims an address. */
  readonly addressHash: string;
  /** Names a verified proof that the client has once known this owner's password. */
  readonly proof?: string | undefined;
}

/** The limits that a wrong password counts against. */
export interface Budget {
  /** Returns the time until the next guess may be checked; 0 if that is now. */
  waitMs(): number;
  countFailure(): void;
}

/** A little above the ten failures of one address, so that a single address cannot lock out the others. */
const maxFailuresPerOwner = 12;
const maxRepeatedFailuresPerOwner = 3;
/** More than an instance admits in two minutes, so that a flood displaces none before its `Retry-After`. */
const maxRemembered = 30_000;

/**
 * Limits the guesses at each owner's password. A client with a proof has a budget that no stranger can use up. All other
 * clients share two budgets for each owner, so a further address brings no further guess: one for the addresses from
 * which the owner has logged in, and one for the rest.
 *
 * A stranger at the customer's own address uses up the customer's budget. But a customer repeats a rejected password,
 * while a guesser goes on to the next password. So a third, small budget is kept for repeats, as in the greylisting of
 * mail (RFC 6647).
 */
export class GuessLimits {
  private readonly ofCaller: AttemptLimit;
  private readonly ofOwner: AttemptLimit;
  private readonly ofRepeats: AttemptLimit;
  /** The fate of recent guesses, by a short hash whose key never leaves this process. */
  private readonly recent = new LRUCache<number, 'unchecked' | 'wrong'>({ max: maxRemembered });
  private readonly hashKey = randomBytes(32);

  constructor(nowMs: () => number = Date.now) {
    this.ofCaller = new AttemptLimit(nowMs);
    this.ofOwner = new AttemptLimit(nowMs, maxFailuresPerOwner);
    this.ofRepeats = new AttemptLimit(nowMs, maxRepeatedFailuresPerOwner);
  }

  /** Returns the budget under which `guess` may be checked now, or else the time after which to repeat it. */
  admit(guess: Guess, isKnownAddress: boolean): Budget | { readonly retryAfterMs: number } {
    const id = this.idOf(guess);
    const fate = this.recent.get(id);
    const usual = this.budgetOf(id, this.limitsOf(guess, isKnownAddress));
    if (usual.waitMs() === 0) return usual;
    if (fate === 'wrong') return { retryAfterMs: usual.waitMs() };
    const forRepeats = this.budgetOf(id, [[this.ofRepeats, guess.owner]]);
    if (fate === 'unchecked' && forRepeats.waitMs() === 0) return forRepeats;
    this.recent.set(id, 'unchecked');
    return { retryAfterMs: Math.max(1, Math.min(usual.waitMs(), forRepeats.waitMs())) };
  }

  private budgetOf(id: number, limits: [limit: AttemptLimit, key: string][]): Budget {
    return {
      waitMs: () => Math.max(...limits.map(([limit, key]) => limit.waitMs(key))),
      countFailure: () => {
        const isNews = this.recent.get(id) !== 'wrong';
        // Copies of one wrong password that were sent together must not use up the budget for repeats.
        for (const [limit, key] of limits) if (isNews || limit !== this.ofRepeats) limit.countFailure(key);
        this.recent.set(id, 'wrong');
      },
    };
  }

  private limitsOf(guess: Guess, isKnownAddress: boolean): [limit: AttemptLimit, key: string][] {
    const { owner, proof } = guess;
    if (proof !== undefined) return [[this.ofCaller, `proof ${proof} ${owner}`]];
    const [group, address] = isKnownAddress ? ['known', guess.addressHash] : ['unknown', guess.address];
    return [
      [this.ofCaller, `${group} ${address} ${owner}`],
      [this.ofOwner, `${group} ${owner}`],
    ];
  }

  private idOf({ owner, password }: Guess): number {
    const text = JSON.stringify([owner, password]);
    return createHmac('sha256', this.hashKey).update(text).digest().readUIntBE(0, 6);
  }
}
