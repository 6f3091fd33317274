import {
  Compare_CompareResult,
  Compare_CompareTarget,
  type Compare,
  type PutRequest,
} from '#generated/store/rpc.js';
import type { KeyValue } from '#generated/store/kv.js';
import { sharedCluster } from '#contract/database/cluster-names.js';
import { Leadership, leadershipTimings } from '#protocols/failover/leadership.js';
import type { Logger } from '#service-kit/logging/logger.js';
import type { StoreClient } from '#service-kit/store/store-client.js';

const baseRequestMs = 400;
/**
 * The store counts as unavailable if a response is late by this time. Both instances must notice an outage well within
 * a lease, so neither waits for its request to time out.
 */
const maxLateMs = 150;
/** Interval of requests for promises. The other instance refuses until it has noticed the outage too. */
const promiseIntervalMs = 100;

export interface LeadershipOptions {
  readonly store: StoreClient;
  /** HTTP address of this instance, HOST:PORT. */
  readonly address: string;
  readonly logger: Logger;
  /**
   * Factor for the lease, the interval of its renewals, and the timeout of each request. Default: 1. A larger factor
   * tolerates a slower store, but delays the takeover after a crash of this instance.
   */
  readonly patience?: number;
  /** Whether every other instance has promised not to act for one lease. */
  readonly askOthers: () => Promise<boolean>;
  /** The clusters whose records the store keeps. Default: the shared one. */
  readonly clusters?: readonly string[];
  /** This instance is active now, and continues from a cluster's record in the store. */
  readonly began: (record: string | undefined, cluster: string) => void;
  /** A record of the active instance. */
  readonly seen: (record: string, cluster: string) => void;
}

interface StoredKeys {
  readonly holder: KeyValue | undefined;
  /** By the name of the cluster. */
  readonly records: ReadonlyMap<string, KeyValue | undefined>;
  readonly revision: bigint | undefined;
}

type Answer = 'held' | 'not held' | 'no response';

/**
 * Decides by a key with a lease in the store which instance of the database failover is active, for all clusters.
 * Every change of a record requires this key, so an instance that was replaced can decide nothing.
 */
export class StoreLeadership {
  private readonly leadership = new Leadership(performance.now());
  private activeAddress: string | undefined;
  private held: { readonly lease: bigint; readonly session: bigint } | undefined;
  /** Lease of a request for leadership without a response. */
  private attempted: bigint | undefined;
  /** Revision of each cluster's record. Missing until the record was read, and after a write with an unknown outcome. */
  private readonly recordRevisions = new Map<string, bigint>();
  private storeRespondedAtMs = Number.NEGATIVE_INFINITY;
  /** Revision of the store at which another instance was last seen active. */
  private followedRevision: bigint | undefined;
  private timer: NodeJS.Timeout | undefined;
  private promiseTimer: NodeJS.Timeout | undefined;
  private isStopped = false;
  /** Whether this instance has continued from the record since it became active. */
  private hasBegun = false;
  private readonly folder: string;
  /** Exists as long as the lease of its holder. The value is the holder's HTTP address. */
  private readonly leadershipKey: Buffer;
  private readonly clusters: readonly string[];
  private readonly leaseMs: number;
  private readonly renewMs: number;
  private readonly requestMs: number;

  constructor(private readonly options: LeadershipOptions) {
    // The store's leases last whole seconds.
    const patience = Math.ceil(options.patience ?? 1);
    this.leaseMs = leadershipTimings.leaseMs * patience;
    this.renewMs = leadershipTimings.renewMs * patience;
    this.requestMs = baseRequestMs * patience;
    this.folder = `${options.store.prefix}database-failover`;
    this.leadershipKey = Buffer.from(`${this.folder}/leadership`);
    this.clusters = options.clusters ?? [sharedCluster];
  }

  /** Whether this instance may act now. */
  isActive(): boolean {
    return this.hasBegun && this.leadership.isActive(performance.now());
  }

  /** HTTP address of the active instance if it is another one. */
  get otherActive(): string | undefined {
    return this.isActive() ? undefined : this.activeAddress;
  }

  /** Promises not to act for one lease. An instance that reaches the store can take over instead. */
  promise(): boolean {
    return !this.reachesStore && this.leadership.promise(performance.now());
  }

  start(): void {
    const turn = async (): Promise<void> => {
      const startedAtMs = performance.now();
      await this.turn().catch((error: unknown) =>
        this.options.logger.warn({ err: error }, 'the leadership could not be checked'),
      );
      // After a failure, try the next member of the store soon, however long the lease is.
      const pauseMs = this.storeRespondedAtMs >= startedAtMs ? this.renewMs : leadershipTimings.renewMs;
      if (!this.isStopped) this.timer = setTimeout(() => void turn(), pauseMs);
    };
    void turn();
    this.promiseTimer = setInterval(() => {
      this.askForPromises().catch((error: unknown) =>
        this.options.logger.warn({ err: error }, 'the other instances could not be asked'),
      );
    }, promiseIntervalMs);
  }

  /** Another instance takes over at once, instead of after the lease. */
  async stop(): Promise<void> {
    const { held } = this;
    const { store } = this.options;
    this.isStopped = true;
    clearTimeout(this.timer);
    clearInterval(this.promiseTimer);
    this.lose();
    if (held !== undefined) {
      const value = { key: this.leadershipKey, rangeEnd: Buffer.alloc(0), prevKv: false };
      const success = [{ request: { $case: 'requestDeleteRange' as const, value } }];
      await store.transact({ compare: [this.isHolder(held.session)], success, failure: [] }, this.requestMs);
    }
    store.close();
  }

  /** @throws Error if the record did not change, or if this is unknown */
  async write(record: string, cluster = sharedCluster): Promise<void> {
    const { held } = this;
    const revision = this.recordRevisions.get(cluster);
    if (held === undefined || revision === undefined) throw new Error('The store does not respond');
    const key = this.recordKey(cluster);
    const put = putOf(key, record, 0n);
    const result = await this.options.store.transact(
      {
        compare: [
          this.isHolder(held.session),
          equal(key, Compare_CompareTarget.MOD, { $case: 'modRevision', value: revision }),
        ],
        success: [{ request: { $case: 'requestPut', value: put } }],
        failure: [],
      },
      this.requestMs,
    );
    if (result.outcome === 'success' && result.reply.succeeded) {
      this.recordRevisions.set(cluster, result.reply.header?.revision ?? 0n);
      return;
    }
    // After a timeout the record may have changed, so it is read before the next decision.
    this.recordRevisions.delete(cluster);
    if (result.outcome === 'success') this.lose();
    throw new Error(
      result.outcome === 'success' ? 'Another instance is active' : 'The store does not respond',
    );
  }

  private get reachesStore(): boolean {
    return performance.now() - this.storeRespondedAtMs < this.renewMs + maxLateMs;
  }

  /** Keeps this instance active while the store is unavailable. */
  private async askForPromises(): Promise<void> {
    if (this.reachesStore || !this.isActive()) return;
    const askedAtMs = performance.now();
    // A promise is useless while the store's lease would outlast it.
    if (this.leadership.isActive(askedAtMs + leadershipTimings.leaseMs)) return;
    if (await this.options.askOthers()) this.leadership.confirmed(askedAtMs);
  }

  private async turn(): Promise<void> {
    const askedAtMs = performance.now();
    const answer = await this.hold();
    if (answer !== 'no response') this.storeRespondedAtMs = performance.now();
    if (answer === 'held') this.leadership.confirmed(askedAtMs, this.leaseMs);
    else if (answer === 'not held') this.lose();
    if (!this.leadership.isActive(performance.now())) this.hasBegun = false;
    // After an interruption the lease may still be there, and this instance begins again.
    else if (answer === 'held' && this.unreadClusters.length > 0) await this.begin();
  }

  private lose(): void {
    this.leadership.lost();
    this.held = undefined;
    this.hasBegun = false;
    this.recordRevisions.clear();
  }

  private async hold(): Promise<Answer> {
    const { store } = this.options;
    if (this.held !== undefined) {
      const result = await store.keepAlive(this.held.lease, this.requestMs);
      if (result.outcome === 'timeout') return 'no response';
      return result.outcome === 'success' && result.reply.TTL > 0n ? 'held' : 'not held';
    }
    const { followedRevision } = this;
    this.followedRevision = undefined;
    if (followedRevision !== undefined) {
      const result = await store.revision(this.requestMs);
      if (result.outcome === 'timeout') return 'no response';
      if (result.outcome === 'success' && result.reply === followedRevision) {
        this.followedRevision = followedRevision;
        return 'not held';
      }
    }
    return this.followOrTake();
  }

  private async followOrTake(): Promise<Answer> {
    const seen = await this.read();
    if (seen === undefined) return 'no response';
    const { holder, records } = seen;
    if (holder === undefined) {
      this.activeAddress = undefined;
      return this.leadership.mayTake(performance.now()) ? this.take() : 'not held';
    }
    if (holder.lease === this.attempted) {
      this.held = { lease: holder.lease, session: holder.createRevision };
      // This lease was granted in an earlier turn, and may be about to expire. Only a renewal proves its duration.
      return this.hold();
    }
    this.activeAddress = holder.value.toString();
    for (const [cluster, record] of records)
      if (record !== undefined) this.options.seen(record.value.toString(), cluster);
    this.followedRevision = seen.revision;
    return 'not held';
  }

  private async take(): Promise<Answer> {
    const { store, address, logger } = this.options;
    const granted = await store.grant(this.leaseMs / 1_000, this.requestMs);
    if (granted.outcome !== 'success') return granted.outcome === 'timeout' ? 'no response' : 'not held';
    const lease = granted.reply.ID;
    this.attempted = lease;
    const put = putOf(this.leadershipKey, address, lease);
    const absent = equal(this.leadershipKey, Compare_CompareTarget.CREATE, {
      $case: 'createRevision',
      value: 0n,
    });
    const result = await store.transact(
      { compare: [absent], success: [{ request: { $case: 'requestPut', value: put } }], failure: [] },
      this.requestMs,
    );
    if (result.outcome === 'timeout') return 'no response';
    if (result.outcome === 'failure' || !result.reply.succeeded) return 'not held';
    this.held = { lease, session: result.reply.header?.revision ?? 0n };
    this.activeAddress = undefined;
    logger.info({ lease: lease.toString(16) }, 'this instance is active');
    return 'held';
  }

  /** The clusters that must continue from the store. The others may be writing, so a read could be outdated for them. */
  private get unreadClusters(): readonly string[] {
    return this.clusters.filter((cluster) => !this.hasBegun || !this.recordRevisions.has(cluster));
  }

  private async begin(): Promise<void> {
    const { unreadClusters, hasBegun } = this;
    const seen = await this.read();
    // A failed write may have ended the leadership meanwhile.
    if (seen === undefined || this.hasBegun !== hasBegun) return;
    this.hasBegun = true;
    for (const cluster of unreadClusters) {
      const record = seen.records.get(cluster);
      this.recordRevisions.set(cluster, record?.modRevision ?? 0n);
      this.options.began(record?.value.toString(), cluster);
    }
  }

  private recordKey(cluster: string): Buffer {
    return Buffer.from(`${this.folder}/record${cluster === sharedCluster ? '' : `/${cluster}`}`);
  }

  private isHolder(session: bigint): Compare {
    return equal(this.leadershipKey, Compare_CompareTarget.CREATE, {
      $case: 'createRevision',
      value: session,
    });
  }

  /** Undefined without a response. */
  private async read(): Promise<StoredKeys | undefined> {
    const range = { key: Buffer.from(`${this.folder}/`), rangeEnd: Buffer.from(`${this.folder}0`) };
    const result = await this.options.store.range(range, this.requestMs);
    if (result.outcome !== 'success') return undefined;
    const find = (key: Buffer): KeyValue | undefined => result.reply.kvs.find((one) => one.key.equals(key));
    return {
      holder: find(this.leadershipKey),
      records: new Map(this.clusters.map((cluster) => [cluster, find(this.recordKey(cluster))])),
      revision: result.reply.header?.revision,
    };
  }
}

function putOf(key: Buffer, value: string, lease: bigint): PutRequest {
  return { key, value: Buffer.from(value), lease, prevKv: false, ignoreValue: false, ignoreLease: false };
}

function equal(key: Buffer, target: Compare_CompareTarget, targetUnion: Compare['targetUnion']): Compare {
  return { result: Compare_CompareResult.EQUAL, target, key, targetUnion, rangeEnd: Buffer.alloc(0) };
}
