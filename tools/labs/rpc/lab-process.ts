import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { LabHost } from '#hosts/lab-host.js';

/** A process of the lab, which ends with it. */
export class LabProcess {
  private constructor(private readonly child: ChildProcess) {}

  /** @param program a file of this folder @param plan its argument, as JSON */
  static start(host: Pick<LabHost, 'defer'>, program: string, plan: object): LabProcess {
    const child = fork(join(import.meta.dirname, program), [JSON.stringify(plan)]);
    const started = new LabProcess(child);
    host.defer(() => started.stop());
    return started;
  }

  /** The next message of the process. */
  async read<Message>(): Promise<Message> {
    const wait = new AbortController();
    const ended = async (): Promise<never> => {
      const [code, signal] = (await once(this.child, 'exit', wait)) as [number | null, string | null];
      throw new Error(`A process of the lab ended with ${signal ?? code}`);
    };
    const end = ended();
    end.catch(() => undefined);
    try {
      const [message] = (await Promise.race([once(this.child, 'message', wait), end])) as [Message];
      return message;
    } finally {
      wait.abort();
    }
  }

  /** Requests the report of the process. */
  async report<Message>(): Promise<Message> {
    this.child.send('report');
    return this.read();
  }

  async pause(ms: number): Promise<void> {
    this.child.kill('SIGSTOP');
    await new Promise((resolve) => setTimeout(resolve, ms));
    this.child.kill('SIGCONT');
  }

  stop(): void {
    this.child.kill('SIGKILL');
  }
}
