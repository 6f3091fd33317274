import { randomUUID } from 'node:crypto';
import type { Redis } from 'ioredis';
import type { CacheStore } from './cache-store.js';
import { parseGeneration, type CacheGeneration } from './entry.js';
import type { CacheLogger } from './observers.js';
import type { SharedEntries } from './shared-entries.js';

const channel = '__redis__:invalidate';
/** A subscription whose marker does not arrive in this time is given up. */
const maxEchoMs = 3_000;
/** Minimum time between two attempts to subscribe. A Redis may deny tracking for good. */
const retryMs = 5_000;

/** Shows that all changes up to a moment have been reported. */
export interface Confirmation {
  readonly subscription: number;
  readonly generation: CacheGeneration;
}

/**
 * Reports each change of an entry in Redis, by any process. It uses Redis's tracking in its broadcast mode
 * (https://redis.io/docs/latest/develop/reference/client-side-caching/), on a connection of its own, because ioredis
 * passes these messages on only as a subscriber of the protocol RESP2.
 */
export class EntryChanges {
  /** Differs after each gap in the reports, such as that between two connections. Undefined without a connection. */
  subscription: number | undefined;
  private subscriptions = 0;
  private listener: Redis | undefined;
  private triedAtMs = -Infinity;
  private readonly markerPrefix: string;
  private markers = 0;
  private awaited: { readonly marker: string; readonly end: (hasArrived: boolean) => void } | undefined;

  constructor(
    private readonly store: CacheStore,
    private readonly entries: SharedEntries,
    private readonly logger: CacheLogger,
    private readonly onChange: (ids: readonly string[]) => void,
  ) {
    this.markerPrefix = `${entries.spaceKey}-marker:${randomUUID()}:`;
  }

  /**
   * Writes a marker, and waits until Redis reports it. Redis reports in order, so every earlier change has then been
   * reported too. The marker also shows that Redis accepts writes, and that both connections lead to the same server.
   * Call this once at a time.
   *
   * @returns undefined if changes may be missing
   */
  async confirm(): Promise<Confirmation | undefined> {
    const { subscription } = this;
    if (!this.store.up) return undefined;
    if (subscription === undefined) return this.subscribe().then(() => undefined);
    const marker = this.markerPrefix + (this.markers += 1);
    const echo = new Promise<boolean>((end) => (this.awaited = { marker, end }));
    const timer = setTimeout(() => this.unsubscribe(), maxEchoMs).unref();
    const replies = await this.store.run('marker', (redis) =>
      Promise.all([redis.set(marker, '', 'PX', maxEchoMs), redis.get(this.entries.spaceKey)]),
    );
    const generation = parseGeneration(replies?.[1]);
    const isConfirmed = generation !== undefined && (await echo);
    clearTimeout(timer);
    return isConfirmed ? { subscription, generation } : undefined;
  }

  close(): void {
    this.triedAtMs = Infinity;
    this.unsubscribe();
  }

  private async subscribe(): Promise<void> {
    if (performance.now() - this.triedAtMs < retryMs) return;
    this.triedAtMs = performance.now();
    try {
      const listener = (this.listener = this.store.newListener());
      const end = (): void => {
        if (this.listener === listener) this.unsubscribe();
      };
      listener.on('error', end).on('close', end);
      listener.on('messageBuffer', (_channel, keys: unknown) => this.report(keys as Buffer[] | null));
      await listener.connect();
      const prefixes = [this.entries.entryPrefix, this.markerPrefix].flatMap((prefix) => ['PREFIX', prefix]);
      await listener.call(
        'CLIENT',
        'TRACKING',
        'ON',
        'REDIRECT',
        await listener.client('ID'),
        'BCAST',
        ...prefixes,
      );
      await listener.subscribe(channel);
      if (this.listener === listener) this.subscription = this.subscriptions += 1;
    } catch (error) {
      this.logger.debug({ err: error }, 'Redis does not report changes; reads look their entries up');
      this.unsubscribe();
    }
  }

  private unsubscribe(): void {
    this.listener?.disconnect();
    this.listener = this.subscription = undefined;
    this.awaited?.end(false);
  }

  /** @param changed null if any key may have changed: after FLUSHALL, or after Redis has copied another server's data */
  private report(changed: readonly Buffer[] | null): void {
    if (changed === null) {
      if (this.subscription !== undefined) this.subscription = this.subscriptions += 1;
      this.awaited?.end(false);
      return;
    }
    const keys = changed.map(String);
    const { entryPrefix } = this.entries;
    this.onChange(
      keys.filter((key) => key.startsWith(entryPrefix)).map((key) => key.slice(entryPrefix.length)),
    );
    if (this.awaited !== undefined && keys.includes(this.awaited.marker)) this.awaited.end(true);
  }
}
