/** A planned event. `order` decides between simultaneous events. */
export interface Planned {
  readonly atMs: number;
  readonly order: number;
}

/** The agenda of 0.4.0. Its successor, `#simulator/agenda.js`, has other methods, and chooses `order` itself. */
export class Agenda<Entry extends Planned> {
  /** Sorted by time, and then by `order`. */
  private readonly entries: Entry[] = [];

  get size(): number {
    return this.entries.length;
  }

  get first(): Entry | undefined {
    return this.entries[0];
  }

  add(entry: Entry): void {
    const previous = this.entries.findLastIndex(
      ({ atMs, order }) => (atMs - entry.atMs || order - entry.order) <= 0,
    );
    this.entries.splice(previous + 1, 0, entry);
  }

  takeFirst(): Entry | undefined {
    return this.entries.shift();
  }
}
