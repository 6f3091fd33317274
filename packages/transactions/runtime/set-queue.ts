import type { Span } from '#service-kit/logging/span.js';
import { currentSpan, runForSpans } from '#service-kit/spans/tracer.js';
import { systemClock, type Clock } from './clock.js';

/** A set that takes longer no longer delays the next one. */
const patienceMs = 20;

export interface SetQueueOptions {
  /** Maximum number of items in a set, so that a large set does not delay its first item for long. */
  readonly maxItems: number;
  /** Maximum number of sets in flight. */
  readonly maxConcurrent: number;
  /**
   * Called after an error by which the whole set had no effect. Returns the groups, as places in the set, that run
   * again as sets of their own. Undefined rejects all items.
   */
  readonly divide: (error: unknown, size: number) => readonly (readonly number[])[] | undefined;
  /** Default: the system's. */
  readonly clock?: Clock;
}

interface Waiting<Item, Result> {
  readonly item: Item;
  readonly span: Span | undefined;
  readonly resolve: (result: Result) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * Runs items as sets, for example as one statement. Items that arrive while a set runs form the next one. So the
 * size of the sets follows the load, and a single item does not wait.
 */
export class SetQueue<Item, Result> {
  private waiting: Waiting<Item, Result>[] = [];
  private inFlight = 0;
  private isStartPlanned = false;
  /** The latest set, unless it has ended or takes long. */
  private current: symbol | undefined;
  private readonly clock: Clock;

  /** @param work returns the results in the order of the items */
  constructor(
    private readonly work: (items: readonly Item[]) => Promise<readonly Result[]>,
    private readonly options: SetQueueOptions,
  ) {
    this.clock = options.clock ?? systemClock;
  }

  add(item: Item): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.waiting.push({ item, span: currentSpan(), resolve, reject });
      this.planStart();
    });
  }

  /** Items of the same turn of the event loop belong together: they often come from one message. */
  private planStart(): void {
    if (this.isStartPlanned || !this.canStart()) return;
    this.isStartPlanned = true;
    this.clock.soon(() => {
      this.isStartPlanned = false;
      if (this.canStart()) void this.start();
    });
  }

  private canStart(): boolean {
    return (
      this.waiting.length > 0 && this.current === undefined && this.inFlight < this.options.maxConcurrent
    );
  }

  private async start(): Promise<void> {
    const { maxItems } = this.options;
    const set = this.waiting.slice(0, maxItems);
    this.waiting = this.waiting.slice(maxItems);
    const own = Symbol('set');
    this.current = own;
    this.inFlight += 1;
    const release = (): void => {
      if (this.current === own) this.current = undefined;
      this.planStart();
    };
    const stopWaiting = this.clock.after(patienceMs, release);
    await this.run(set);
    stopWaiting();
    this.inFlight -= 1;
    release();
  }

  private async run(set: readonly Waiting<Item, Result>[]): Promise<void> {
    try {
      const results = await runForSpans(set, () => this.work(set.map(({ item }) => item)));
      if (results.length !== set.length) throw new Error('A set has one result for each item');
      set.forEach(({ resolve }, index) => resolve(results[index] as Result));
    } catch (error) {
      const groups = set.length === 1 ? undefined : this.options.divide(error, set.length);
      if (groups === undefined) for (const { reject } of set) reject(error);
      else await Promise.all(groups.map((places) => this.run(places.flatMap((place) => set[place] ?? []))));
    }
  }
}

/** Divides a set until the item that makes it fail is alone. */
export function inHalves(size: number): number[][] {
  const places = Array.from({ length: size }, (_, place) => place);
  const half = Math.ceil(size / 2);
  return [places.slice(0, half), places.slice(half)];
}

export function allAlone(size: number): number[][] {
  return Array.from({ length: size }, (_, place) => [place]);
}
