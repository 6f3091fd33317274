import { fork, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';

import { Failure } from '#client/failure.js';
import type { Summary } from './tally.js';

const program = join(import.meta.dirname, 'observer-process.js');

export interface ObserverPlan {
  readonly url: string;
  readonly deadlineMs: number;
  readonly pagesPerOrder: number;
  readonly perSecond: number;
  readonly seconds: number;
}

export type ObserverMessage =
  | { readonly kind: 'ready' }
  | { readonly kind: 'seen'; readonly summary: Summary };

/**
 * Sends few requests to the shop, from its own process. A process that sends thousands of requests per second reads the
 * responses late, and would report its own delay as latency of the shop.
 */
export class Observer {
  private readonly child: ChildProcess;
  private readonly messages: ObserverMessage[] = [];
  private wake: () => void = () => undefined;
  private end: string | undefined;

  /** Opens an account at once; `ready` resolves afterwards. */
  constructor(plan: ObserverPlan) {
    // In its own session, since Linux divides CPU time between sessions first.
    this.child = fork(program, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'], detached: true });
    this.child.on('message', (message: ObserverMessage) => {
      this.messages.push(message);
      this.wake();
    });
    this.child.once('error', (error) => this.ended(error.message));
    this.child.once('exit', (code, signal) => this.ended(signal ?? `code ${code}`));
    this.child.send(plan);
  }

  async ready(): Promise<void> {
    await this.next();
  }

  /** Starts the requests. @returns the summary after the planned time */
  async look(): Promise<Summary> {
    this.child.send('begin');
    const message = await this.next();
    if (message.kind !== 'seen') throw new Failure('The observer of the lab has measured nothing.');
    return message.summary;
  }

  close(): void {
    this.child.kill('SIGKILL');
  }

  /** @throws Failure if the process ended before its next message */
  private async next(): Promise<ObserverMessage> {
    for (;;) {
      const message = this.messages.shift();
      if (message !== undefined) return message;
      if (this.end !== undefined)
        throw new Failure(`The observer of the lab ended with ${this.end} before its work.`);
      await new Promise<void>((resolve) => (this.wake = resolve));
    }
  }

  private ended(how: string): void {
    this.end = how;
    this.wake();
  }
}
