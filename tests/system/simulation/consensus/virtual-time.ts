import { Agenda } from '#simulator/agenda.js';

/** Time of a simulation. It passes only from one planned event to the next. */
export class VirtualTime {
  nowMs = 0;
  private readonly agenda = new Agenda<() => void>();

  plan(delayMs: number, run: () => void): void {
    this.agenda.add(this.nowMs + delayMs, run);
  }

  /** Runs the events of the next `durationMs`, or fewer if `isDone` holds after one of them. */
  pass(durationMs: number, isDone?: () => boolean): void {
    let isOver = false;
    this.plan(durationMs, () => (isOver = true));
    while (!isOver && isDone?.() !== true) {
      const next = this.agenda.takeDue();
      if (next === undefined) return;
      this.nowMs = next.atMs;
      next.event();
    }
  }
}
