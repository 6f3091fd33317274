/**
 * Process that can crash, pause and be disconnected. A crash cancels its planned events, which belong to one
 * incarnation. After a pause, it executes them late.
 */
export class SimulatedProcess {
  isUp = false;
  incarnation = 0;
  pausedUntilMs = 0;
  /** Processes on different sides of a partition cannot communicate. */
  side = 0;
  /** Runs at the first start and after each crash. Only durable state is left then. */
  readonly whenStarted: (() => void)[] = [];
  readonly whenCrashed: (() => void)[] = [];

  /** @param canFail false for a database: a partition can disconnect it, and it has no other faults */
  constructor(
    readonly name: string,
    readonly canFail = true,
  ) {}
}
