import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { createInterface } from 'node:readline';
import { Failure } from '#client/failure.js';
import type { WorkerPlan } from '../load-plan.js';
import type { RunningWorker } from '../start-worker.js';
import type { WorkerMessage } from '../worker-message.js';
import { lifelinePort, nowEpochMs, type FromPod, type ToPod } from './pod-messages.js';

/** Starts the sender in a pod with the image of the shop. */
export const senderCommand = ['node', 'dist/packages/load/pod/send-from-pod.js', String(lifelinePort)];

const clockSamples = 5;
/** A sender reports twice a second, and needs at most 70 s to reach the shop or to give up. */
const maxSilenceMs = 90_000;
const maxErrorLength = 2_000;

/** The sender of one pod, as the command sees it. */
export class PodSender {
  private readonly lines: AsyncIterator<string, undefined>;
  private readonly closed: Promise<void>;
  private errors = '';
  /** By how much the pod's clock is ahead of this machine's. */
  private clockOffsetMs = 0;

  /** @param exec a process whose input and output are those of `senderCommand` in the pod */
  constructor(
    private readonly pod: string,
    private readonly exec: ChildProcessWithoutNullStreams,
    private readonly onEviction?: () => void,
    /** Turns the error output of `exec` into a message for the user. */
    private readonly explain = (errors: string): string => errors.trim(),
  ) {
    this.lines = createInterface({ input: exec.stdout })[Symbol.asyncIterator]();
    this.closed = new Promise((resolve) => exec.once('close', () => resolve()));
    exec.on('error', (error) => this.noteError(error.message));
    exec.stderr.on('data', (text: Buffer) => this.noteError(text.toString()));
    // The end of the output reports a sender that has ended.
    exec.stdin.on('error', () => undefined);
  }

  /** Waits until the pod reaches the shop, and compares the clocks. @throws Failure with the message of the pod */
  async prepare(url: string): Promise<void> {
    this.send({ kind: 'reach', url });
    await this.receive();
    // Cristian, "Probabilistic clock synchronization", 1989: the shortest round trip has the smallest error.
    let minRoundTripMs = Infinity;
    for (let sample = 0; sample < clockSamples; sample++) {
      const askedAtMs = nowEpochMs();
      this.send({ kind: 'clock' });
      const answer = await this.receive();
      const roundTripMs = nowEpochMs() - askedAtMs;
      if (answer.kind !== 'clock' || roundTripMs >= minRoundTripMs) continue;
      minRoundTripMs = roundTripMs;
      this.clockOffsetMs = answer.nowEpochMs - (askedAtMs + roundTripMs / 2);
    }
  }

  start(plan: WorkerPlan, onMessage: (message: WorkerMessage) => void): RunningWorker {
    this.send({
      kind: 'plan',
      plan: { ...plan, beginsAtEpochMs: plan.beginsAtEpochMs + this.clockOffsetMs },
    });
    return { ended: this.relay(onMessage), kill: () => this.close() };
  }

  /** Stops the load of the pod, which then ends. */
  close(): void {
    this.exec.stdin.end();
    this.exec.kill();
  }

  private async relay(onMessage: (message: WorkerMessage) => void): Promise<void> {
    for (;;) {
      const message = await this.receive();
      if (message.kind === 'evicted') this.onEviction?.();
      else onMessage(message as WorkerMessage);
      if (message.kind === 'end') return;
    }
  }

  private send(message: ToPod): void {
    this.exec.stdin.write(`${JSON.stringify(message)}\n`);
  }

  private async receive(): Promise<FromPod> {
    const silence = setTimeout(() => {
      this.noteError(`no message for ${maxSilenceMs / 1_000} s`);
      this.close();
    }, maxSilenceMs);
    const { value: line } = await this.lines.next().finally(() => clearTimeout(silence));
    try {
      return JSON.parse(line ?? '') as FromPod;
    } catch {
      // The output has ended, perhaps within a line.
      this.close();
      await this.closed;
      const reason = this.explain(this.errors) || 'the connection to it has ended';
      throw new Failure(`The load of the pod ${this.pod} ended early: ${reason}`);
    }
  }

  private noteError(text: string): void {
    this.errors = (this.errors + text).slice(0, maxErrorLength);
  }
}
