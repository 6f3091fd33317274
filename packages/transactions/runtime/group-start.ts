import { batching } from '#service-kit/config/batching.js';
import type { Clock } from './clock.js';

/**
 * The time after a start from which new calls no longer wait for the calls in flight, which may hang. On a full database,
 * a short fixed time would make the groups smaller, and the database even slower. So the time grows with the duration
 * of a write, up to the maximum. A slow service alone does not extend the time.
 */
const patienceMs = { min: 150, max: 400 };
/** An order takes about as long as this many writes in a row. */
const patienceInWrites = 6;
/** A call counts as hanging when it has outlasted the patience by this time. Nothing waits for it any more. */
const hangingAfterMs = 350;
/** Wait for each caller that is expected, and for all of them. */
const lingerMs = { each: 1.5, max: 10 };
/** Number of starts whose callers are expected again. */
const rememberedStarts = 4;
/** So little work at once leaves CPU time unused: to wait for a group would only add latency. */
const lightLoad = 3;

interface Group {
  readonly startedAtMs: number;
  inFlight: number;
}

/**
 * Delays concurrent calls and starts them together, so that their later statements and messages fit into the same
 * batches. The waiting calls start once there are as many of them as there are calls in flight. If recent starts had more
 * calls, they wait a moment longer for further calls to arrive. Nothing waits under light load, or if batching is off.
 */
export class GroupStart {
  private groups: readonly Group[] = [];
  private waiting: ((group: Group) => void)[] = [];
  /** Work in flight after each of the latest starts. */
  private recent: readonly number[] = [];
  private isCheckPlanned = false;
  private cancelPatience: (() => void) | undefined;
  private cancelLinger: (() => void) | undefined;

  /** @param writeMs returns the usual duration of this process's writes to the database */
  constructor(
    private readonly clock: Clock,
    private readonly writeMs: () => number = () => 0,
  ) {}

  async run<Result>(work: () => Result | Promise<Result>): Promise<Result> {
    if (!batching.isEnabled) return work();
    const group = await new Promise<Group>((start) => {
      this.waiting.push(start);
      this.planCheck();
    });
    try {
      return await work();
    } finally {
      group.inFlight -= 1;
      this.planCheck();
    }
  }

  private get inFlight(): number {
    return this.groups.reduce((sum, { inFlight }) => sum + inFlight, 0);
  }

  private get patienceMs(): number {
    return Math.min(patienceMs.max, Math.max(patienceMs.min, Math.round(patienceInWrites * this.writeMs())));
  }

  private planCheck(): void {
    if (this.isCheckPlanned || this.waiting.length === 0) return;
    this.isCheckPlanned = true;
    this.clock.soon(() => {
      this.isCheckPlanned = false;
      if (this.waiting.length > 0) this.check();
    });
  }

  private check(): void {
    const { clock, waiting, start } = this;
    const leftMs = (this.groups.at(-1)?.startedAtMs ?? -Infinity) + this.patienceMs - clock.nowMs();
    const expected = Math.max(...this.recent);
    const missing = expected - waiting.length;
    const isLight = Math.max(expected, waiting.length + this.inFlight) <= lightLoad;
    if (isLight || leftMs <= 0 || missing <= 0) start();
    else if (waiting.length < this.inFlight) this.cancelPatience ??= clock.after(leftMs, start);
    else this.cancelLinger ??= clock.after(Math.min(lingerMs.max, missing * lingerMs.each), start);
  }

  private readonly start = (): void => {
    this.cancelPatience?.();
    this.cancelLinger?.();
    this.cancelPatience = undefined;
    this.cancelLinger = undefined;
    const { waiting } = this;
    this.waiting = [];
    const nowMs = this.clock.nowMs();
    const group = { startedAtMs: nowMs, inFlight: waiting.length };
    const isAwaited = ({ startedAtMs, inFlight }: Group): boolean =>
      inFlight > 0 && nowMs - startedAtMs < this.patienceMs + hangingAfterMs;
    this.groups = [...this.groups.filter(isAwaited), group];
    this.recent = [...this.recent, this.inFlight].slice(-rememberedStarts);
    for (const start of waiting) start(group);
  };
}
