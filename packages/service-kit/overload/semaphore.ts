import { Problem } from '#contract/errors/problem.js';

/**
 * Runs at most `permits` pieces of work at a time. The others wait in order of arrival, urgent ones before all others.
 *
 * @throws Problem `overloaded` when `maxWaiting` pieces of work are waiting
 */
export class Semaphore {
  private readonly waiting: (() => void)[] = [];
  private readonly urgent: (() => void)[] = [];

  constructor(
    private permits: number,
    private readonly maxWaiting = Number.POSITIVE_INFINITY,
  ) {}

  use<T>(work: () => Promise<T>): Promise<T> {
    return this.run(work, this.waiting);
  }

  useUrgently<T>(work: () => Promise<T>): Promise<T> {
    return this.run(work, this.urgent);
  }

  private async run<T>(work: () => Promise<T>, queue: (() => void)[]): Promise<T> {
    if (this.permits > 0) this.permits -= 1;
    else if (queue.length >= this.maxWaiting) throw new Problem('overloaded');
    else await new Promise<void>((resolve) => queue.push(resolve));
    try {
      return await work();
    } finally {
      const next = this.urgent.shift() ?? this.waiting.shift();
      if (next === undefined) this.permits += 1;
      else next();
    }
  }
}
