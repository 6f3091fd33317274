import { waitFor } from '#client/wait-for.js';
import type { Ranking, TourEnd, TourProgress } from '#contract/console/balancing.js';
import { frontDoorStrategies, type ClientStrategy } from '#protocols/balancing/strategy.js';
import type { Controls } from './controls.js';
import type { History, Round } from './history.js';
import { closeLoserRounds } from './ranking.js';

const grpcStrategies: readonly ClientStrategy[] = [
  'round-robin',
  'consistent-hash',
  'least-conn',
  'random-two',
  'least-request',
  'ewma',
];
/** The warm-up lasts until the shop is fast without a fault. */
const warmUpRounds = { min: 2, max: 6 } as const;
const maxRepeats = 6;
/** The load has ended if a round takes longer. */
const maxRoundMs = 30_000;

export interface TourParts {
  readonly controls: Pick<Controls, 'change' | 'suspendFaults' | 'resumeFaults'>;
  readonly history: History;
  readonly rank: () => Ranking;
  /** Aborts when an operator changes or restores the shop. */
  readonly signal: AbortSignal;
}

/** "Try all six": warms the shop up without its faults, measures each strategy, and repeats the close cases. */
export class Tour {
  /** Undefined after the end of the tour. */
  progress: TourProgress | undefined = { phase: 'warm-up', step: 0 };
  private endReason: TourEnd | undefined;
  private layer: 'frontDoor' | 'grpc' = 'frontDoor';

  constructor(private readonly parts: TourParts) {}

  /** Why the tour has no result. Undefined after an operator's change, which also ends a running tour. */
  get earlyEnd(): TourEnd | undefined {
    return this.parts.signal.aborted ? undefined : this.endReason;
  }

  /** Leaves the shop with the best strategy, or without a winner with its former strategy. */
  async run(): Promise<void> {
    const { controls, history, rank } = this.parts;
    try {
      history.rounds = [];
      history.finished = undefined;
      const suspended = await controls.suspendFaults();
      const { load, balancing, faults } = (await this.warmUp()).conditions;
      history.firstPeriod = history.periods.at(-1)?.number ?? 0;
      if (rank().verdict === 'overloaded') return;
      await controls.resumeFaults();
      // nginx chooses only the instance that takes an order. The other instances get their part over gRPC.
      const isBehindOrder = [...suspended, ...faults].some(({ name }) => !name.startsWith('order-'));
      if (load?.scenario === 'order' && isBehindOrder) this.layer = 'grpc';
      const strategies = this.layer === 'grpc' ? grpcStrategies : frontDoorStrategies;
      for (const [index, strategy] of strategies.entries())
        await this.measure({ phase: 'measure', step: index + 1, strategy });
      await this.repeatCloseCases();
      const ranking = rank();
      if (ranking.verdict !== 'noise') history.finished = ranking;
      const best = ranking.settings.find(({ note }) => note === 'best')?.conditions.balancing;
      await this.choose((best ?? balancing)?.[this.layer]);
    } catch (error) {
      this.endReason ??= 'failed';
      throw error;
    } finally {
      await controls.resumeFaults().finally(() => (this.progress = undefined));
    }
  }

  private async warmUp(): Promise<Round> {
    let round = await this.nextRound(this.parts.history.clockMs);
    for (let count = 1; count < warmUpRounds.max; count += 1) {
      if (count >= warmUpRounds.min && this.parts.rank().verdict !== 'overloaded') break;
      round = await this.nextRound(round.atMs + 1);
    }
    return round;
  }

  private async repeatCloseCases(): Promise<void> {
    for (let step = 1; step <= maxRepeats; step += 1) {
      const close = this.parts
        .rank()
        .settings.filter(({ note, rounds }) => note === 'close' && rounds < closeLoserRounds)
        .toSorted((left, right) => left.rounds - right.rounds)
        .map(({ conditions }) => conditions.balancing?.[this.layer]);
      // The strategy in force needs no time to settle.
      const strategy = close.find((name) => name === this.progress?.strategy) ?? close[0];
      if (strategy === undefined) return;
      await this.measure({ phase: 'repeat', step, strategy });
    }
  }

  private async measure(progress: Required<TourProgress>): Promise<void> {
    const { history } = this.parts;
    const continues = this.progress?.strategy === progress.strategy;
    this.progress = progress;
    if (!continues) await this.choose(progress.strategy);
    const fromMs = continues ? (history.rounds.at(-1)?.atMs ?? 0) + 1 : history.clockMs;
    const { conditions } = await this.nextRound(fromMs);
    if (conditions.balancing?.[this.layer] !== progress.strategy) this.endEarly('strategy-changed');
  }

  private choose(strategy: ClientStrategy | undefined): Promise<void> {
    this.parts.signal.throwIfAborted();
    return this.parts.controls.change({ balancing: { [this.layer]: strategy } });
  }

  /** Waits for the first round that begins at `fromMs` or later. */
  private async nextRound(fromMs: number): Promise<Round> {
    const { history, signal } = this.parts;
    const find = (): Round | undefined => {
      signal.throwIfAborted();
      return history.rounds.find(({ atMs }) => atMs >= fromMs);
    };
    const round = await waitFor(find, { timeoutMs: maxRoundMs });
    return round ?? this.endEarly('too-little-traffic');
  }

  private endEarly(reason: TourEnd): never {
    this.endReason = reason;
    throw new Error(reason);
  }
}
