import { Batcher } from './batcher.js';
import type { CacheOptions, CacheParts, CacheSource, Found, Loaded } from './cache-options.js';
import { positionKeyOf, startPositionKey, type PositionKey } from './entry.js';

/** Statements in the queue of a process. */
const maxWaiting = 2_000;

/** A value from the database, with the bounds of its position. */
export interface LoadedValue<Value> extends Pick<Found<Value>, 'value' | 'origin'> {
  readonly atLeast: PositionKey;
  readonly atMost: PositionKey;
}

/** Queries the database behind a cache: a limited number of statements at a time, which concurrent loads share. */
export class SourceLoads<Value> {
  private running = 0;
  private readonly waiting: (() => void)[] = [];
  private readonly ofAnyServer = new Batcher((ids: readonly string[]) => this.query(ids, 'load'));
  private readonly ofPrimary = new Batcher((ids: readonly string[]) => this.query(ids, 'loadLatest'));

  constructor(
    private readonly parts: Required<CacheParts>,
    private readonly options: Pick<CacheOptions<Value>, 'name' | 'maxConcurrentLoads'>,
    private readonly source: CacheSource<Value>,
  ) {}

  /** Reads with the consistency level of the request, in a statement of its own. */
  async alone(id: string): Promise<LoadedValue<Value>> {
    return (await this.query([id], 'load'))(id);
  }

  /**
   * For a request that accepts a cached value. A statement has the consistency level of its first reader, so only
   * readers that accept every position share it.
   */
  forCache(id: string, atLeast: PositionKey): Promise<LoadedValue<Value>> {
    if (atLeast !== startPositionKey || this.source.isPlain) return this.alone(id);
    return this.ofAnyServer.add(id, (find) => find(id));
  }

  /** Reads from the primary. */
  latest(id: string): Promise<LoadedValue<Value>> {
    return this.source.isPlain ? this.alone(id) : this.ofPrimary.add(id, (find) => find(id));
  }

  private async query(
    ids: readonly string[],
    how: 'load' | 'loadLatest',
  ): Promise<(id: string) => LoadedValue<Value>> {
    const load = async (): Promise<Loaded<Value>> => {
      this.parts.metrics?.cacheLoads.inc({ cache: this.options.name }, ids.length);
      return this.source[how](ids);
    };
    const loaded = await (this.parts.protections().boundedLoads ? this.inTurn(load) : load());
    const [atLeast, atMost] = [positionKeyOf(loaded.atLeast), positionKeyOf(loaded.atMost)];
    return (id) => ({ value: loaded.values.get(id), atLeast, atMost, origin: loaded.origin });
  }

  private async inTurn<Result>(load: () => Promise<Result>): Promise<Result> {
    if (this.running < (this.options.maxConcurrentLoads ?? 8)) this.running += 1;
    else if (this.waiting.length >= maxWaiting) throw this.parts.overloaded();
    else await new Promise<void>((resolve) => this.waiting.push(resolve));
    return load().finally(() => {
      const next = this.waiting.shift();
      if (next === undefined) this.running -= 1;
      else next();
    });
  }
}
