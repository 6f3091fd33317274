import { fork, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { Failure } from '#client/failure.js';
import type { ClientOrder, ClientReport } from './client-messages.js';

const program = join(import.meta.dirname, 'client-process.js');

/** A process that holds a reference to an object of the lab. */
export class LabClient {
  private constructor(
    private readonly child: ChildProcess,
    /** Its id in the leases of the server. */
    readonly id: string,
    readonly callUs: number,
  ) {}

  static async start(port: number, defer: (stop: () => void) => void): Promise<LabClient> {
    const child = fork(program, [String(port)]);
    defer(() => void child.kill('SIGKILL'));
    const report = await nextReport(child);
    if (report.kind !== 'connected') throw new Failure('A client of the lab has made no call.');
    return new LabClient(child, report.client, report.callUs);
  }

  /** The client reports to the server that it no longer needs the object. */
  async release(): Promise<void> {
    const order: ClientOrder = 'release';
    const released = nextReport(this.child);
    this.child.send(order);
    await released;
  }

  /** The client ends without a message. */
  kill(): void {
    this.child.kill('SIGKILL');
  }
}

function nextReport(child: ChildProcess): Promise<ClientReport> {
  return new Promise((resolve, reject) => {
    const end = (code: number | null, signal: NodeJS.Signals | null): void =>
      reject(new Failure(`A client of the lab ended with ${signal ?? `code ${code}`}.`));
    child.once('exit', end);
    child.once('message', (report: ClientReport) => {
      child.off('exit', end);
      resolve(report);
    });
  });
}
