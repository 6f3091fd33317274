import { logOffset, readCauseOfEnd } from './process-log.js';

/** Finds in its log why a service has ended, for the line that announces its restart. */
export class EndCauses {
  /** The position in the log at which the latest start has begun. */
  offset = 0;
  private previous: string | undefined;

  constructor(private readonly logPath: string) {}

  noteStart(): void {
    this.offset = logOffset(this.logPath);
  }

  /**
   * Returns the cause with its separator, or an empty text. If the previous end had the same cause, only its first line is
   * repeated, because a service that cannot start ends every few seconds.
   *
   * @param how the signal, or `code N`
   */
  describe(how: string): string {
    // V8 aborts when it has no memory left. Any other signal comes from outside, and the log does not explain it.
    const hasFailed = /^(code [1-9]|SIGABRT)/.test(how);
    const cause = hasFailed ? readCauseOfEnd(this.logPath, this.offset, how !== 'SIGABRT') : undefined;
    const isRepeated = cause === this.previous;
    this.previous = cause;
    if (cause === undefined) return '';
    return `:\n  ${isRepeated ? cause.split('\n')[0] : cause}`;
  }
}
