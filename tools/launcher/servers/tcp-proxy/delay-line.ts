import type { Socket } from 'node:net';

/** Waiting bytes at which the sender is slowed down, as by the window of TCP. */
const maxWaitingBytes = 1024 * 1024;

interface Waiting {
  readonly dueAtMs: number;
  readonly bytes: number;
  readonly deliver: () => void;
}

/** One direction of a connection. It delivers in order, after a delay, and nothing while it is held. */
export class DelayLine {
  delayMs = 0;
  private isHeld = false;
  private readonly waiting: Waiting[] = [];
  private waitingBytes = 0;
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly from: Socket,
    private readonly to: Socket,
  ) {
    to.on('drain', () => this.flush());
    from.once('end', () => this.enqueue(() => to.end()));
  }

  send(chunk: Buffer): void {
    this.enqueue(() => this.to.write(chunk), chunk.length);
  }

  /** Calls `deliver` after all that was sent before. */
  enqueue(deliver: () => void, bytes = 0): void {
    this.waiting.push({ dueAtMs: performance.now() + this.delayMs, bytes, deliver });
    this.waitingBytes += bytes;
    this.flush();
  }

  hold(isHeld: boolean): void {
    this.isHeld = isHeld;
    this.flush();
  }

  private flush(): void {
    clearTimeout(this.timer);
    for (let [next] = this.waiting; next !== undefined && !this.isHeld; [next] = this.waiting) {
      const leftMs = next.dueAtMs - performance.now();
      if (leftMs > 0) {
        this.timer = setTimeout(() => this.flush(), leftMs);
        break;
      }
      this.waiting.shift();
      this.waitingBytes -= next.bytes;
      next.deliver();
    }
    if (this.isHeld || this.to.writableNeedDrain || this.waitingBytes > maxWaitingBytes) this.from.pause();
    else this.from.resume();
  }
}
