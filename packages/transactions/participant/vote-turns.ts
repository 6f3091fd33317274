import { Semaphore } from '#service-kit/overload/semaphore.js';
import type { Clock } from '../runtime/clock.js';

/** Time that a vote may wait for a locked row before it gives its connection to others. */
export const turnMs = 50;

/** As long as a statement may wait for a lock. */
const maxWaitMs = 2_000;

/** A vote has waited for a lock during its whole turn, and has had no effect. */
export class TurnOver extends Error {
  constructor() {
    super('A row that the branch needs stays locked');
  }
}

/**
 * Shares the connections among branches that may wait for a lock. A transaction with two branches at one participant holds
 * the locks of its first vote while the second needs a connection. If the branches that wait for these locks kept all
 * connections, none could continue. So votes wait in turns, on at most a third of the connections, and the statements of
 * sagas and TCC use at most half. The rest is left for first turns.
 */
export class VoteTurns {
  private readonly laterTurns: Semaphore;
  /** For statements that keep their connection during the whole wait. */
  readonly longWaits: Semaphore;

  constructor(
    private readonly work: Semaphore,
    connections: number,
    private readonly clock: Clock,
  ) {
    this.laterTurns = new Semaphore(Math.max(1, Math.floor(connections / 3)));
    this.longWaits = new Semaphore(Math.max(1, Math.floor(connections / 2)));
  }

  async use<Result>(vote: () => Promise<Result>): Promise<Result> {
    const giveUpAtMs = this.clock.nowMs() + maxWaitMs;
    const turn = (): Promise<Result> => this.work.use(vote);
    for (let next = turn(); ; next = this.laterTurns.use(turn)) {
      try {
        return await next;
      } catch (error) {
        if (!(error instanceof TurnOver) || this.clock.nowMs() >= giveUpAtMs) throw error;
      }
    }
  }
}
