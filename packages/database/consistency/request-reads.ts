import type { Position } from '../postgres/position.js';
import type { ConsistencyRequirement } from './consistency-requirement.js';
import { gap, type ClusterPositions, type KnownLogs, type SessionPositions } from './session-positions.js';
import type { Session, SessionTokens } from './session-token.js';

/** What all requests of a process share. */
export interface SessionContext {
  readonly logs: KnownLogs;
  readonly tokens: SessionTokens;
}

/** Requirements and results of the reads of one request. Clusters are named by `clusterIdOf`. */
export class RequestReads {
  /** Epoch of each of the process's logs at the start of the request. Its writes belong to this one or a later one. */
  readonly epochs: number[] = [];
  /** Servers that answered, with their lag. */
  readonly servers = new Map<string, number>();
  /** Age of the oldest value from the cache. */
  cacheAgeMs: number | undefined;
  /** Replicas in the order chosen for this request, so that all its reads use the same one. */
  replicaNames: readonly string[] | undefined;
  /** True if the request is served even if a failover has lost a position of its session. */
  toleratesLoss = false;
  private wroteAtMs: number;
  private writes: [cluster: number, position: Position][] | undefined;

  /** @param positions of the session; the request changes them */
  constructor(
    readonly requirement: ConsistencyRequirement,
    readonly account: string | undefined,
    readonly session: Session | undefined,
    private positions: SessionPositions,
    private readonly context: SessionContext,
  ) {
    this.wroteAtMs = session?.wroteAtMs ?? 0;
    for (const { epoch } of context.logs.values()) this.epochs.push(epoch);
  }

  /** Whether the response contains a session token, which requires the positions of all reads. */
  get keepsSession(): boolean {
    return (
      this.session !== undefined ||
      this.requirement.level === 'monotonic' ||
      this.requirement.level === 'causal'
    );
  }

  /** The writes of the session before this request, and all that it has seen, including this request. */
  positionsIn(cluster: number): ClusterPositions {
    return this.positions.of(cluster);
  }

  hasSeen(cluster: number, position: Position): void {
    this.positions.raise(cluster, 'seen', position, 0, this.context.logs);
    this.positions.open(gap.causes, cluster);
  }

  /** @param position of the primary, read during this request */
  closeGaps(cluster: number, position: Position): void {
    const { positions, context } = this;
    const { gaps } = positions.of(cluster);
    if ((gaps & gap.writes) !== 0) positions.raise(cluster, 'written', position, gap.writes, context.logs);
    if ((gaps & ~gap.writes) !== 0) positions.raise(cluster, 'seen', position, gaps, context.logs);
  }

  /** @param position of the primary, read after the last write of this request in that cluster */
  hasWritten(cluster: number, position: Position): void {
    (this.writes ??= []).push([cluster, position]);
  }

  /** @param position of the primary, read during this request. It replaces the position of the session's writes. */
  placeWrites(cluster: number, position: Position): void {
    this.positions.entries.set(cluster, { ...this.positions.of(cluster), written: position });
  }

  /**
   * Counts the effects of a transaction whose outcome the request has read as writes of the session. They may be newer
   * than the response that began the transaction, and may lie in other clusters.
   */
  hasSeenOutcome(cluster: number, position: Position): void {
    this.positions.raise(cluster, 'written', position, 0, this.context.logs);
    this.positions.open(gap.writes, cluster);
    this.wroteAtMs = Date.now();
  }

  hasRead(server: string, lagMs: number): void {
    this.servers.set(server, Math.max(this.servers.get(server) ?? 0, Math.round(lagMs)));
  }

  hasReadCache(ageMs: number): void {
    this.cacheAgeMs = Math.max(this.cacheAgeMs ?? 0, Math.round(ageMs));
  }

  /** The session after the request's reads. */
  token(): string {
    return this.issue(this.wroteAtMs);
  }

  /** The session after the request's writes. @param mayWriteElsewhere than in the clusters of `hasWritten` */
  tokenAfterWrite(mayWriteElsewhere: boolean): string {
    const { positions, context } = this;
    positions.open(mayWriteElsewhere ? gap.writes | gap.causes : gap.causes);
    for (const [cluster, position] of this.writes ?? [])
      positions.raise(cluster, 'written', position, gap.writes | gap.causes, context.logs);
    return this.issue(Date.now());
  }

  /** Adds the positions that another process has read for this request. */
  merge(token: string): void {
    const session = this.context.tokens.read(token);
    if (session !== undefined) this.positions = this.positions.union(session.positions, this.context.logs);
  }

  private issue(wroteAtMs: number): string {
    const account = this.account ?? this.session?.account;
    return this.context.tokens.issue({ account, positions: this.positions, wroteAtMs });
  }
}
