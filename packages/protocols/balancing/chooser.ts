import { HashRing } from './hash-ring.js';
import { hashText } from './hash-text.js';
import { PeakEwma } from './peak-ewma.js';
import { fullWeight, type ClientStrategy } from './strategy.js';
import { shareOf, splitCanaries, type Target } from './target.js';
import { WeightedTurns } from './weighted-turns.js';

export interface Choice {
  /** Key for `consistent-hash`: requests with the same key go to the same instance. */
  readonly key: string;
  readonly nowMs: number;
  /** Random number from 0 to below 1, new for each call. */
  readonly random: () => number;
  /** Whether the instance accepts requests now. */
  readonly isUsable: (address: string) => boolean;
}

interface RequestEnd {
  readonly tookMs: number;
  readonly ok: boolean;
  readonly nowMs: number;
}

interface Copy {
  readonly address: string;
  share: number;
  inFlight: number;
  readonly latency: PeakEwma;
}

/**
 * Minimal latency that a failure counts as. Otherwise an instance that fails fast would get more requests.
 */
export const failureCostMs = 1_000;

/**
 * Number of further hashes for a client whose instance is unavailable, before any other instance is chosen.
 */
const maxRehashes = 20;

/**
 * Chooses an instance for each request. It first decides between the stable instances and the canaries, and then applies
 * the strategy within that group, so that the canaries' share holds under every strategy. The caller reports the start
 * and the end of each request, and passes time and randomness.
 */
export class Chooser {
  private readonly stable: GroupChooser;
  private readonly canaries: GroupChooser;
  private canaryPercent = 0;
  /**
   * How many more requests the canaries should have received so far to match their share, in hundredths of a request.
   * Negative if they have received too many. Always between -100 and 100.
   */
  private canaryCredit = 0;

  /** @param self name of the caller, which `ip-hash` uses instead of a client address */
  constructor(
    readonly strategy: ClientStrategy,
    self: string,
  ) {
    this.stable = new GroupChooser(strategy, self);
    this.canaries = new GroupChooser(strategy, self);
  }

  /** Replaces the list of instances. Measurements of the remaining ones are kept. */
  update(targets: readonly Target[]): void {
    const { stable, canaries, percent } = splitCanaries(targets);
    this.stable.update(stable);
    this.canaries.update(canaries);
    this.canaryPercent = percent;
  }

  /**
   * Returns the address of the chosen instance, or undefined if no instance is available. If the chosen group (canary
   * or stable) has no available instance, the other group gets the request.
   */
  choose(choice: Choice): string | undefined {
    return this.isCanaryTurn(choice)
      ? (this.canaries.choose(choice) ?? this.stable.choose(choice))
      : (this.stable.choose(choice) ?? this.canaries.choose(choice));
  }

  begun(address: string): void {
    this.stable.begun(address);
    this.canaries.begun(address);
  }

  ended(address: string, end: RequestEnd): void {
    this.stable.ended(address, end);
    this.canaries.ended(address, end);
  }

  /** Returns the number of requests that this caller has in flight at the instance `address`. */
  inFlight(address: string): number {
    return this.stable.inFlight(address) + this.canaries.inFlight(address);
  }

  /**
   * True if the next request goes to a canary. `canaryCredit` keeps the canaries within one request of their share. The
   * choice is random, because a fixed pattern, such as every tenth request, could always give the canaries the same
   * phase of a transaction, such as the commit.
   */
  private isCanaryTurn({ random }: Choice): boolean {
    if (this.canaryPercent === 0) return false;
    this.canaryCredit += this.canaryPercent;
    if (random() * 100 >= this.canaryCredit) return false;
    this.canaryCredit -= 100;
    return true;
  }
}

/** Applies a strategy to one group of instances. `begun` and `ended` ignore addresses outside the group. */
class GroupChooser {
  private copies: readonly Copy[] = [];
  private byAddress: ReadonlyMap<string, Copy> = new Map();
  private addresses: readonly string[] = [];
  private ring = new HashRing([], []);
  private readonly turns = new WeightedTurns();
  /** The instance at which `pinned` stays. */
  private pinned: string | undefined;

  constructor(
    private readonly strategy: ClientStrategy,
    private readonly self: string,
  ) {}

  update(targets: readonly Target[]): void {
    this.copies = targets.map((target) => {
      const share = shareOf(target, this.strategy);
      const known = this.byAddress.get(target.address);
      if (known === undefined)
        return { address: target.address, share, inFlight: 0, latency: new PeakEwma() };
      known.share = share;
      return known;
    });
    this.byAddress = new Map(this.copies.map((copy) => [copy.address, copy]));
    this.addresses = this.copies.map(({ address }) => address);
    this.turns.keep(new Set(this.addresses));
    if (this.strategy === 'consistent-hash') {
      this.ring = new HashRing(
        this.addresses,
        this.copies.map(({ share }) => share / fullWeight),
      );
    }
  }

  choose(choice: Choice): string | undefined {
    const { copies } = this;
    if (copies.length === 0) return undefined;
    switch (this.strategy) {
      case 'round-robin':
      case 'weighted':
        return this.inTurn(choice, ({ share }) => share);
      case 'least-request':
        return this.inTurn(choice, ({ share, inFlight }) => share / (inFlight + 1));
      case 'least-conn':
        return this.withFewestRequests(choice);
      case 'ip-hash':
        return this.byModulo(choice);
      case 'consistent-hash':
        return copies[this.ring.at(choice.key, (index) => isUsable(copies[index], choice))]?.address;
      case 'pinned':
        return this.asOneConnection(choice);
      case 'random-two':
        return this.betterOfTwo(
          choice,
          ({ share }) => share,
          ({ share, inFlight }) => (inFlight + 1) / share,
        );
      case 'ewma':
        return this.betterOfTwo(
          choice,
          () => 1,
          ({ share, inFlight, latency }) => (latency.at(choice.nowMs) * (inFlight + 1)) / share,
        );
    }
  }

  begun(address: string): void {
    const copy = this.byAddress.get(address);
    if (copy !== undefined) copy.inFlight += 1;
  }

  ended(address: string, end: RequestEnd): void {
    const copy = this.byAddress.get(address);
    if (copy === undefined) return;
    copy.inFlight = Math.max(0, copy.inFlight - 1);
    copy.latency.addLatency(end.ok ? end.tookMs : Math.max(end.tookMs, failureCostMs), end.nowMs);
  }

  inFlight(address: string): number {
    return this.byAddress.get(address)?.inFlight ?? 0;
  }

  private inTurn(choice: Choice, weightOf: (copy: Copy) => number): string | undefined {
    const weights = this.copies.map((copy) => (choice.isUsable(copy.address) ? weightOf(copy) : 0));
    return this.addresses[this.turns.next(this.addresses, weights)];
  }

  /**
   * Fewest requests in flight relative to the weight. Ties are resolved round robin, as in the least_conn of
   * nginx.
   */
  private withFewestRequests(choice: Choice): string | undefined {
    let fewest = Infinity;
    for (const copy of this.copies) {
      if (choice.isUsable(copy.address)) fewest = Math.min(fewest, copy.inFlight / copy.share);
    }
    return this.inTurn(choice, ({ share, inFlight }) => (inFlight / share === fewest ? share : 0));
  }

  /**
   * What gRPC does behind a balancer of connections, such as a Kubernetes Service: the connection reaches a random
   * instance, and carries every call until it breaks.
   */
  private asOneConnection(choice: Choice): string | undefined {
    const usable = this.addresses.filter((address) => choice.isUsable(address));
    if (!usable.some((address) => address === this.pinned))
      this.pinned = usable[Math.floor(choice.random() * usable.length)];
    return this.pinned;
  }

  private byModulo(choice: Choice): string | undefined {
    const total = this.copies.reduce((sum, { share }) => sum + share, 0);
    for (let round = 0; round < maxRehashes; round += 1) {
      let place = hashText(round === 0 ? this.self : `${round}${this.self}`) % Math.max(1, total);
      const copy = this.copies.find(({ share }) => (place -= share) < 0);
      if (isUsable(copy, choice)) return copy?.address;
    }
    return this.addresses.find((address) => choice.isUsable(address));
  }

  /**
   * Power of two choices (Mitzenmacher, "The Power of Two Choices in Randomized Load Balancing", IEEE TPDS
   * 12(10), 2001). The better of two random instances is nearly as good as the best of all. Callers with the
   * same measurements do not all choose the same instance.
   */
  private betterOfTwo(
    choice: Choice,
    chanceOf: (copy: Copy) => number,
    costOf: (copy: Copy) => number,
  ): string | undefined {
    const usable = this.copies.filter(({ address }) => choice.isUsable(address));
    const first = draw(usable, chanceOf, choice.random());
    if (first === undefined || usable.length === 1) return first?.address;
    const others = usable.filter((copy) => copy !== first);
    const second = draw(others, chanceOf, choice.random()) ?? first;
    return (costOf(second) < costOf(first) ? second : first).address;
  }
}

function isUsable(copy: Copy | undefined, choice: Choice): boolean {
  return copy !== undefined && choice.isUsable(copy.address);
}

function draw(copies: readonly Copy[], chanceOf: (copy: Copy) => number, random: number): Copy | undefined {
  const total = copies.reduce((sum, copy) => sum + chanceOf(copy), 0);
  let place = random * total;
  return copies.find((copy) => (place -= chanceOf(copy)) < 0) ?? copies.at(-1);
}
