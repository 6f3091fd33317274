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
 * Shares the connections among votes that prepare a transaction. A transaction with two branches at one participant holds
 * the locks of the first while the second needs a connection. If votes that wait for these locks kept all connections, none
 * could continue. So they wait in turns, and on at most half of the connections.
 */
export class VoteTurns {
  private readonly laterTurns: Semaphore;

  constructor(
    private readonly work: Semaphore,
    connections: number,
    private readonly clock: Clock,
  ) {
    this.laterTurns = new Semaphore(Math.ceil(connections / 2));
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
