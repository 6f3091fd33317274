/** A failed clean-up hides the error before it, which is usually the cause. */
function messageOf(error: Error): string {
  return error instanceof SuppressedError
    ? `${messageOf(error.suppressed)}\nThe clean-up failed too: ${messageOf(error.error)}`
    : error.message;
}

/** Prints a line with the duration of each step. */
export class Steps {
  /** Its logs are printed after a failure. */
  containers: { logs(): Promise<string> | string } | undefined;
  private passed = 0;
  private failed = 0;

  /** @param work may return figures for the line */
  async run(name: string, work: () => Promise<string | void> | string | void): Promise<void> {
    const began = performance.now();
    let error: Error | undefined;
    let figures = '';
    try {
      figures = (await work()) ?? '';
      this.passed += 1;
    } catch (thrown) {
      error = thrown instanceof Error ? thrown : new Error(String(thrown));
      this.failed += 1;
    }
    const seconds = ((performance.now() - began) / 1000).toFixed(1);
    process.stdout.write(
      `${error === undefined ? '✓' : '✗'} ${name}  ${seconds} s${figures === '' ? '' : `: ${figures}`}\n`,
    );
    if (error === undefined) return;
    // The error of `execFile` quotes only standard error, but a drill reports its failure on standard output.
    const output = 'stdout' in error && typeof error.stdout === 'string' ? error.stdout : '';
    // The next step changes the containers and their logs.
    process.stdout.write(`${messageOf(error)}\n${output}${(await this.containers?.logs()) ?? ''}`);
  }

  get hasFailed(): boolean {
    return this.failed > 0;
  }

  printCount(): void {
    process.stdout.write(`${this.passed} passed, ${this.failed} failed\n`);
    if (this.failed > 0) process.exitCode = 1;
  }
}
