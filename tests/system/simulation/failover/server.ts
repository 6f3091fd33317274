import type { Seen, Sending } from '#protocols/failover/cluster.js';
import type { LeaseRow } from '#protocols/failover/lease-watch.js';

/** Entry in the log of a server. */
export type Entry =
  | { readonly kind: 'write'; readonly id: number }
  | { readonly kind: 'epoch'; readonly epoch: number; readonly primary: string }
  | ({ readonly kind: 'lease' } & StoredLease);

export interface StoredLease extends LeaseRow {
  readonly primary: string;
  /** By the clock of the server that wrote it. */
  readonly expiresAtMs: number;
  /** True in a synchronous mode in which no replica confirms commits. The services then refuse writes. */
  readonly lacksReplica: boolean;
}

/** Time without a response after which a replica counts as disconnected. */
const attachedMs = 2_000;
/** Time for which a server replays its own log after a start. */
const replayMs = 400;

/**
 * Model of a PostgreSQL server for failovers. It has a log with timelines, a lease as a row in it, replicas
 * that fetch the log, and commits that wait for them. The server can be down or paused, and has its own
 * clock.
 */
export class SimulatedServer {
  log: Entry[] = [];
  isUp = true;
  isPaused = false;
  isReplica: boolean;
  timeline = 1;
  ends: Sending['ends'] = [];
  readOnly = false;
  names: readonly string[] = [];
  applies = false;
  /** Commits wait for `names` only from this time on, at which the checkpointer has read the setting. */
  enforcedAtMs = 0;
  /** A bug: the server reports `names` as soon as a session shows them. */
  reportsNamesEarly = false;
  keepsFor: readonly string[] = [];
  follows: string | undefined;
  isStreaming = false;
  startedAtMs = 0;
  lease: StoredLease | undefined;
  epoch = 0;
  epochPrimary: string | undefined;
  executedCloneOrder = 0;
  /** Latest reported position of each replica, and the time of the report. */
  readonly flushed = new Map<string, { length: number; atMs: number }>();

  constructor(
    readonly name: string,
    public clockOffsetMs: number,
    isReplica: boolean,
  ) {
    this.isReplica = isReplica;
  }

  get answers(): boolean {
    return this.isUp && !this.isPaused;
  }

  clock(nowMs: number): number {
    return nowMs + this.clockOffsetMs;
  }

  append(entry: Entry): void {
    this.log.push(entry);
    this.apply(entry);
  }

  private apply(entry: Entry): void {
    if (entry.kind === 'epoch' && entry.epoch > this.epoch) {
      this.epoch = entry.epoch;
      this.epochPrimary = entry.primary;
    }
    if (entry.kind === 'lease') this.lease = entry;
  }

  /** Whether its log is a prefix of the other log. */
  isBehind(other: SimulatedServer): boolean {
    const last = this.log.at(-1);
    return this.log.length <= other.log.length && last === other.log[this.log.length - 1];
  }

  /** Fetches a number of entries from the primary, and confirms them. */
  fetch(primary: SimulatedServer, max: number, nowMs: number): void {
    this.isStreaming = primary.keepsFor.includes(this.name) && !primary.isReplica && this.isBehind(primary);
    if (!this.isStreaming) return;
    for (const entry of primary.log.slice(this.log.length, this.log.length + max)) this.append(entry);
    this.timeline = primary.timeline;
    this.ends = primary.ends;
    primary.flushed.set(this.name, { length: this.log.length, atMs: nowMs });
  }

  /** @param checkpointerMs time until the checkpointer reads the setting, which matters if there were no names before */
  synchronize(names: readonly string[], applies: boolean, nowMs: number, checkpointerMs: number): void {
    if (this.names.length === 0) this.enforcedAtMs = nowMs + checkpointerMs;
    this.names = names;
    this.applies = applies;
  }

  doCommitsWait(nowMs: number): boolean {
    return this.names.length > 0 && nowMs >= this.enforcedAtMs;
  }

  /** Whether a commit at this position may return: it does not wait, or a synchronous replica has confirmed it. */
  isConfirmed(length: number, nowMs: number): boolean {
    if (!this.doCommitsWait(nowMs)) return true;
    return this.names.some((name) => (this.flushed.get(name)?.length ?? 0) >= length);
  }

  promote(epoch: number): void {
    if (!this.isReplica) return;
    this.ends = [...this.ends, { timeline: this.timeline, lsn: BigInt(this.log.length) }];
    this.timeline = Math.max(this.timeline + 1, epoch);
    this.isReplica = false;
    this.isStreaming = false;
    this.flushed.clear();
  }

  /** Clones the primary, and follows it. */
  clone(primary: SimulatedServer, order: number, nowMs: number): void {
    this.log = [...primary.log];
    this.lease = primary.lease;
    this.epoch = primary.epoch;
    this.epochPrimary = primary.epochPrimary;
    this.timeline = primary.timeline;
    this.ends = primary.ends;
    this.isReplica = true;
    this.readOnly = false;
    this.names = [];
    this.keepsFor = [];
    this.follows = primary.name;
    this.executedCloneOrder = order;
    this.start(nowMs);
    primary.keepsFor = [...new Set([...primary.keepsFor, this.name])];
  }

  start(nowMs: number): void {
    this.isUp = true;
    this.isPaused = false;
    this.isStreaming = false;
    this.startedAtMs = nowMs;
    this.enforcedAtMs = nowMs;
    this.flushed.clear();
  }

  /** Response to the database failover. A replica that still replays its own log reports a lower position. */
  reportState(askedAtMs: number, nowMs: number): Seen {
    const complete = !this.isReplica || nowMs - this.startedAtMs >= replayMs;
    const shown = complete ? this.log.length : Math.floor(this.log.length / 2);
    return {
      name: this.name,
      askedAtMs,
      recovering: this.isReplica,
      timeline: this.timeline,
      lsn: BigInt(shown),
      complete,
      follows: this.isReplica ? this.follows : undefined,
      streaming: this.isStreaming,
      epoch: this.epoch,
      ...(this.epochPrimary !== undefined && { epochPrimary: this.epochPrimary }),
      readOnly: this.readOnly,
      sending: {
        names: this.reportsNamesEarly || nowMs >= this.enforcedAtMs ? this.names : [],
        applies: this.applies,
        attached: [...this.flushed]
          .filter(([, { atMs }]) => nowMs - atMs < attachedMs)
          .map(([name, { length }]) => ({ name, flushed: BigInt(length) })),
        keepsFor: this.keepsFor,
        oldest: 0n,
        ends: this.ends,
      },
    };
  }
}
