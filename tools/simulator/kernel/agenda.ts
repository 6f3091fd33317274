/** Planned event. `order` keeps simultaneous events in the order in which they were planned. */
export interface Planned {
  readonly atMs: number;
  readonly order: number;
}

/** Planned events as a binary heap, with the earliest one first. */
export class Agenda<Entry extends Planned> {
  private readonly heap: Entry[] = [];

  get size(): number {
    return this.heap.length;
  }

  get first(): Entry | undefined {
    return this.heap[0];
  }

  add(entry: Entry): void {
    const { heap } = this;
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

  takeFirst(): Entry | undefined {
    const { heap } = this;
    const first = heap[0];
    const last = heap.pop();
    if (first === undefined || last === undefined || heap.length === 0) return first;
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

function isEarlier(one: Planned, other: Planned): boolean {
  return one.atMs < other.atMs || (one.atMs === other.atMs && one.order < other.order);
}
