interface Planned<Event> {
  readonly atMs: number;
  /** Keeps simultaneous events in the order in which they were planned. */
  readonly order: number;
  readonly event: Event;
}

/** Planned events as a binary heap, with the earliest one first. */
export class Agenda<Event> {
  private readonly heap: Planned<Event>[] = [];
  private planned = 0;

  /** The time of the earliest event. */
  get nextAtMs(): number | undefined {
    return this.heap[0]?.atMs;
  }

  add(atMs: number, event: Event): void {
    const { heap } = this;
    const entry = { atMs, order: this.planned++, event };
    let at = heap.length;
    heap.push(entry);
    while (at > 0) {
      const parent = (at - 1) >> 1;
      const above = heap[parent];
      if (above === undefined || isEarlier(above, entry)) break;
      heap[at] = above;
      at = parent;
    }
    heap[at] = entry;
  }

  /** Removes and returns the earliest event, unless it is later than `untilMs`. */
  takeDue(untilMs = Infinity): Planned<Event> | undefined {
    const { heap } = this;
    const first = heap[0];
    if (first === undefined || first.atMs > untilMs) return undefined;
    const last = heap.pop();
    if (last === undefined || heap.length === 0) return first;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      let below = heap[child];
      if (below === undefined) break;
      const sibling = heap[child + 1];
      if (sibling !== undefined && isEarlier(sibling, below)) {
        child += 1;
        below = sibling;
      }
      if (isEarlier(last, below)) break;
      heap[at] = below;
      at = child;
    }
    heap[at] = last;
    return first;
  }
}

function isEarlier(one: Planned<unknown>, other: Planned<unknown>): boolean {
  return one.atMs < other.atMs || (one.atMs === other.atMs && one.order < other.order);
}
