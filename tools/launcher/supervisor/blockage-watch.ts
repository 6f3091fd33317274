import { blockageMessage } from './process-log.js';
import type { UnreadyProcess } from './start-failure.js';

const readIntervalMs = 500;

/** Tells the user about a lock that blocks the migration of a starting service. It reads the service's log. */
export class BlockageWatch {
  private readAtMs = performance.now();
  private latest: string | undefined;

  constructor(
    private readonly process: Pick<UnreadyProcess, 'logPath' | 'logOffset'>,
    private readonly report: (text: string) => void,
  ) {}

  /** Reports each new blocker once. */
  poll(): void {
    if (performance.now() - this.readAtMs < readIntervalMs) return;
    this.readAtMs = performance.now();
    const message = blockageMessage(this.process.logPath, this.process.logOffset);
    if (message !== undefined && message !== this.latest) this.report(`${message} Retrying.`);
    this.latest = message;
  }

  /** Returns advice for the error message of a start that has timed out, or undefined if no migration is blocked. */
  get advice(): string | undefined {
    return (
      this.latest &&
      `${this.latest} Start again when that transaction has ended: see docs/reference/database-sessions.md.`
    );
  }
}
