import { join } from 'node:path';
import { ForkedProcess } from '#hosts/forked-process.js';
import type { Summary } from './tally.js';

const program = join(import.meta.dirname, 'observer-process.js');

export interface ObserverPlan {
  readonly url: string;
  readonly deadlineMs: number;
  readonly pagesPerOrder: number;
  readonly perSecond: number;
  readonly seconds: number;
}

/**
 * Sends few requests to the shop, from its own process. A process that sends thousands of requests per second reads the
 * responses late, and would report its own delay as latency of the shop.
 */
export class Observer {
  // `detached` gives the observer its own session (setsid). Linux divides CPU time between sessions first, so the
  // observer does not have to share its CPU time with the lab's busy processes.
  private readonly child = new ForkedProcess('The observer of the lab', program, [], {
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    detached: true,
  });

  /** Sends the plan to the observer's process, and resolves when that process has created its customer account. */
  async prepare(plan: ObserverPlan): Promise<void> {
    await this.child.ask<'ready'>(plan);
  }

  /** Starts the requests. @returns the summary after the planned time */
  look(): Promise<Summary> {
    return this.child.ask('begin');
  }

  close(): void {
    this.child.kill();
  }
}
