const clearLine = '\r\u001b[K';

/** A line on a terminal that the next one overwrites. Without a terminal, it prints nothing. */
export function showStatus(text: string): void {
  if (process.stderr.isTTY) process.stderr.write(`${clearLine}… ${text}`);
}

export function clearStatus(): void {
  if (process.stderr.isTTY) process.stderr.write(clearLine);
}

/** Returns the result of `work`. If that takes longer than `afterMs`, prints `text` meanwhile, also without a terminal. */
export function tellIfSlow<Result>(work: Promise<Result>, afterMs: number, text: string): Promise<Result> {
  const timer = setTimeout(() => process.stderr.write(`… ${text}\n`), afterMs);
  return work.finally(() => clearTimeout(timer));
}

/** @param when completes "Interrupted …" */
export function tellInterrupted(when: string): void {
  clearStatus();
  process.stderr.write(`\n! Interrupted ${when}.\n`);
}

export function hasColour(): boolean {
  return process.stdout.isTTY && (process.env['NO_COLOR'] ?? '') === '';
}
