const clearLine = '\r\u001b[K';

/** A line on a terminal that the next one overwrites. Without a terminal, it prints nothing. */
export function showStatus(text: string): void {
  if (process.stderr.isTTY) process.stderr.write(`${clearLine}… ${text}`);
}

export function clearStatus(): void {
  if (process.stderr.isTTY) process.stderr.write(clearLine);
}

/** @param when completes "Interrupted …" */
export function tellInterrupted(when: string): void {
  clearStatus();
  process.stderr.write(`\n! Interrupted ${when}.\n`);
}

export function hasColour(): boolean {
  return process.stdout.isTTY && (process.env['NO_COLOR'] ?? '') === '';
}
