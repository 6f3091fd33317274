import { batching } from '#service-kit/config/batching.js';
import type { Span } from '#service-kit/logging/span.js';
import { Semaphore } from '#service-kit/overload/semaphore.js';
import { currentSpan, runForSpans } from '#service-kit/spans/tracer.js';
import { systemClock, type Clock } from './clock.js';
import { UsualDuration } from './usual-duration.js';

/**
 * If the running batch takes unusually long, it may wait for a lock, so the next batch starts concurrently. The wait is a
 * multiple of the usual duration, within these bounds. On a full database every batch is slow, and a short fixed wait
 * would then make the batches smaller, and open further connections.
 */
const patienceMs = { min: 20, max: 200 };
const patienceFactor = 4;

export interface BatchQueueOptions {
  /** Maximum number of items in a batch, so that a large batch does not delay its first item for long. */
  readonly maxItems: number;
  /** True if a full batch starts at once, beside the running batch. */
  readonly startsWhenFull?: boolean;
  /** Maximum number of batches in flight. */
  readonly maxConcurrent: number;
  /**
   * Called when a batch has failed without any effect. Returns the smaller batches to retry, each as a list of indexes
   * into the failed batch. If it returns undefined, all items fail with the error.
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
 * Runs items as batches, for example as one statement. Items that arrive while a batch runs form the next one. So the
 * size of the batches follows the load, and a single item does not wait.
 *
 * Without batching, each item is a batch of its own, and up to `maxConcurrent` items run at the same time.
 */
export class BatchQueue<Item, Result> {
  readonly batchDuration = new UsualDuration();
  private waiting: Waiting<Item, Result>[] = [];
  private inFlight = 0;
  private isStartPlanned = false;
  /** Identifies the batch that the next batch waits for. Undefined once that batch has ended or exceeded `patienceMs`. */
  private current: symbol | undefined;
  private readonly clock: Clock;
  private readonly unbatched: Semaphore;

  /** @param work returns the results in the order of the items */
  constructor(
    private readonly work: (items: readonly Item[]) => Promise<readonly Result[]>,
    private readonly options: BatchQueueOptions,
  ) {
    this.clock = options.clock ?? systemClock;
    this.unbatched = new Semaphore(options.maxConcurrent);
  }

  add(item: Item): Promise<Result> {
    return new Promise((resolve, reject) => {
      const waiting = { item, span: currentSpan(), resolve, reject };
      if (!batching.isEnabled) return void this.unbatched.use(() => this.run([waiting]));
      this.waiting.push(waiting);
      this.planStart();
    });
  }

  /** Items of the same turn of the event loop belong together: they often come from one message. */
  private planStart(): void {
    if (this.isStartPlanned || !this.canStart()) return;
    this.isStartPlanned = true;
    this.clock.soon(() => {
      this.isStartPlanned = false;
      while (this.canStart()) void this.start();
    });
  }

  private canStart(): boolean {
    const { waiting, options } = this;
    if (waiting.length === 0 || this.inFlight >= options.maxConcurrent) return false;
    return (
      this.current === undefined || (options.startsWhenFull === true && waiting.length >= options.maxItems)
    );
  }

  private async start(): Promise<void> {
    const { maxItems } = this.options;
    const batch = this.waiting.slice(0, maxItems);
    this.waiting = this.waiting.slice(maxItems);
    const own = Symbol('batch');
    this.current = own;
    this.inFlight += 1;
    const release = (): void => {
      if (this.current === own) this.current = undefined;
      this.planStart();
    };
    const { min, max } = patienceMs;
    const waitMs = Math.min(max, Math.max(min, Math.round(patienceFactor * this.batchDuration.ms)));
    const stopWaiting = this.clock.after(waitMs, release);
    const startedAtMs = this.clock.nowMs();
    await this.run(batch);
    this.batchDuration.add(this.clock.nowMs() - startedAtMs);
    stopWaiting();
    this.inFlight -= 1;
    release();
  }

  private async run(batch: readonly Waiting<Item, Result>[]): Promise<void> {
    try {
      const results = await runForSpans(batch, () => this.work(batch.map(({ item }) => item)));
      if (results.length !== batch.length) throw new Error('A batch has one result for each item');
      batch.forEach(({ resolve }, index) => resolve(results[index] as Result));
    } catch (error) {
      const groups = batch.length === 1 ? undefined : this.options.divide(error, batch.length);
      if (groups === undefined) for (const { reject } of batch) reject(error);
      else await Promise.all(groups.map((places) => this.run(places.flatMap((place) => batch[place] ?? []))));
    }
  }
}

/** Splits the indexes of a failed batch into two halves. Repeated splitting isolates the item that causes the failure. */
export function inHalves(size: number): number[][] {
  const places = Array.from({ length: size }, (_, place) => place);
  const half = Math.ceil(size / 2);
  return [places.slice(0, half), places.slice(half)];
}

export function allAlone(size: number): number[][] {
  return Array.from({ length: size }, (_, place) => [place]);
}
