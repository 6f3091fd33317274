import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { Failure } from '#client/failure.js';
import { maxPoolThreads } from './io-models.js';
import type { ServerStart, Usage } from './server-messages.js';

const ioServer = join(import.meta.dirname, 'server-process.js');

/** An echo server in a process of its own, so that its figures contain nothing else. */
export class EchoServer {
  private readonly child: ChildProcess;
  private readonly end: Promise<never>;

  /** @param port 0 for a free one */
  constructor(model: string, { port = 0, program = ioServer } = {}) {
    // Node reads the size of the pool at its start.
    const env = { UV_THREADPOOL_SIZE: String(maxPoolThreads) };
    this.child = fork(program, [model, String(port)], model === 'thread-pool' ? { env } : {});
    this.end = new Promise((_, reject) => {
      this.child.once('exit', (code, signal) =>
        reject(new Failure(`The server of the model ${model} ended with ${signal ?? `code ${code}`}.`)),
      );
    });
    // Also without a pending question.
    this.end.catch(() => undefined);
  }

  get pid(): number {
    return this.child.pid ?? 0;
  }

  /** @throws Failure, as `usage` does, if the process has ended */
  start(): Promise<ServerStart> {
    return this.next();
  }

  usage(): Promise<Usage> {
    return this.ask('usage');
  }

  ask<Answer>(question: string): Promise<Answer> {
    // A closed channel means that the process has ended, which `next` reports.
    this.child.send(question, () => undefined);
    return this.next();
  }

  /** @throws Failure as soon as the process ends */
  ended(): Promise<never> {
    return this.end;
  }

  close(): void {
    // A thread that blocks in a system call would delay an orderly end forever.
    this.child.kill('SIGKILL');
  }

  private async next<Message>(): Promise<Message> {
    const message = once(this.child, 'message') as Promise<[Message]>;
    return (await Promise.race([message, this.end]))[0];
  }
}
