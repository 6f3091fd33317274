import { Agenda, type Planned } from '../kernel/agenda.js';

interface Happening extends Planned {
  readonly run: () => void;
}

/** Time of a simulation. It passes only from one planned event to the next. */
export class VirtualTime {
  nowMs = 0;
  private readonly agenda = new Agenda<Happening>();
  private planned = 0;

  plan(delayMs: number, run: () => void): void {
    this.planned += 1;
    this.agenda.add({ atMs: this.nowMs + delayMs, order: this.planned, run });
  }

  /** Runs the events of the next `durationMs`, or fewer if `isDone` holds after one of them. */
  pass(durationMs: number, isDone?: () => boolean): void {
    let isOver = false;
    this.plan(durationMs, () => (isOver = true));
    while (!isOver && isDone?.() !== true) {
      const next = this.agenda.takeFirst();
      if (next === undefined) return;
      this.nowMs = next.atMs;
      next.run();
    }
  }
}
