/**
 * Readiness: whether this process should get requests. Liveness is separate: a process that responds is
 * alive.
 */
export class Health {
  private readonly checks = new Map<string, () => Promise<void>>();
  private readonly warmUps: (() => Promise<void>)[] = [];
  private draining = false;

  /** `check` rejects if the checked part is unusable. */
  register(name: string, check: () => Promise<void>): void {
    this.checks.set(name, check);
  }

  /** `work` opens connections before `tristate evolve` gives this process its first requests. */
  onWarmUp(work: () => Promise<void>): void {
    this.warmUps.push(work);
  }

  async warmUp(): Promise<void> {
    for (const work of this.warmUps) await work();
  }

  /** Makes the process unready. It finishes its requests, and ends. */
  drain(): void {
    this.draining = true;
  }

  async readiness(): Promise<{ ready: boolean; checks: Record<string, 'ok' | 'failing' | 'draining'> }> {
    if (this.draining) return { ready: false, checks: { process: 'draining' } };
    const entries = await Promise.all(
      [...this.checks].map(async ([name, check]): Promise<[string, 'ok' | 'failing']> => {
        try {
          await check();
          return [name, 'ok'];
        } catch {
          return [name, 'failing'];
        }
      }),
    );
    return { ready: entries.every(([, result]) => result === 'ok'), checks: Object.fromEntries(entries) };
  }
}
