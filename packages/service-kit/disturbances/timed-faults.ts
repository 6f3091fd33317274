import { randomUUID } from 'node:crypto';
import { Problem } from '#contract/errors/problem.js';
import { disturbanceLimits } from '#contract/faults/disturbance.js';

interface Entry<Fault> {
  readonly fault: Fault;
  readonly endsAtMs: number;
  readonly timer: NodeJS.Timeout;
}

/** Ended faults that are remembered, so that whoever made one can still read its effect. */
const maxEnded = 1_000;

/** Faults that end after their time, or earlier on request. Each one ends independently of the others. */
export class TimedFaults<Fault> {
  /** The oldest first. */
  active: readonly Fault[] = [];
  private readonly entries = new Map<string, Entry<Fault>>();
  private readonly ended = new Map<string, Fault>();

  /** @param onEnd called once for each fault, when it is no longer among the active ones */
  constructor(private readonly onEnd: (fault: Fault) => void = () => undefined) {}

  /** @returns the id of the fault @throws Problem if too many are active */
  add(fault: Fault, forMs: number): string {
    const { maxActive } = disturbanceLimits;
    if (this.entries.size >= maxActive)
      throw new Problem('limit-reached', `At most ${maxActive} faults can be active`);
    const id = randomUUID();
    const timer = setTimeout(() => this.end(id), forMs).unref();
    this.entries.set(id, { fault, endsAtMs: performance.now() + forMs, timer });
    this.active = [...this.active, fault];
    return id;
  }

  /** @returns the fault, also if it has ended before; undefined for an unknown id */
  end(id: string): Fault | undefined {
    const entry = this.entries.get(id);
    if (entry === undefined) return this.ended.get(id);
    clearTimeout(entry.timer);
    this.entries.delete(id);
    this.active = Array.from(this.entries.values(), ({ fault }) => fault);
    this.ended.set(id, entry.fault);
    const [oldest] = this.ended.keys();
    if (this.ended.size > maxEnded && oldest !== undefined) this.ended.delete(oldest);
    this.onEnd(entry.fault);
    return entry.fault;
  }

  /** @returns the faults that were active and match */
  endAll(matches: (fault: Fault) => boolean = () => true): Fault[] {
    return this.list().flatMap(({ id, fault }) => (matches(fault) ? (this.end(id) ?? []) : []));
  }

  list(): { id: string; fault: Fault; leftMs: number }[] {
    return Array.from(this.entries, ([id, { fault, endsAtMs }]) => ({
      id,
      fault,
      leftMs: Math.max(0, Math.round(endsAtMs - performance.now())),
    }));
  }
}
