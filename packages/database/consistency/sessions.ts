import { policyOf } from '../layout-policy.js';
import type { ConsistencyConfig } from '../config.js';
import { Problem } from '#contract/errors/problem.js';
import type { Database } from '../postgres/database.js';
import { startPosition, type Position } from '../postgres/position.js';
import { parseRequirement, type ConsistencyRequirement } from './consistency-requirement.js';
import { CurrentWal, unplacedLsn } from './current-wal.js';
import { RequestReads, type SessionContext } from './request-reads.js';
import { clusterIdOf, SessionPositions } from './session-positions.js';
import { type Session, type SessionTokens } from './session-token.js';

/** Headers that determine the reads of a request. */
export interface ReadHeaders {
  /** X-Consistency */
  readonly consistency: string | undefined;
  /** X-Session */
  readonly session: string | undefined;
  /** The bearer token, if any. */
  readonly bearer: string | undefined;
  /** True for a write with an Idempotency-Key, such as an order. */
  readonly isKeyedWrite?: boolean;
}

/** Limits the tokens of one request. Clients have fewer requests in flight. */
const maxTokens = 32;
/** The cache can show old data also in a shop without replicas, so its clients need sessions too. */
const firstStageWithCache = 7;

/** A database of each cluster stands for its log. */
export type LogOwner = Pick<Database, 'members' | 'position' | 'endOfLog' | 'isReplicated'> &
  Partial<Pick<Database, 'cluster'>>;

/** Where a request writes. */
export interface Writes<Owner = LogOwner> {
  readonly databases: readonly Owner[];
  /** Whether it may also write through other services. */
  readonly isRemote: boolean;
}

interface SessionsConfig extends ConsistencyConfig {
  readonly stage: number;
  /** False in a service without users, which has no key for their sessions. */
  readonly hasKey: boolean;
}

/** The log of a cluster in which this process has a database. */
interface Log {
  readonly id: number;
  readonly database: LogOwner;
  readonly wal: CurrentWal;
  /** A position that the log is known to have reached. */
  reached: Position;
}

/** Turns request headers into requirements for reads, and the results into response headers. */
export class Sessions {
  private readonly logs: readonly Log[];
  private readonly context: SessionContext;
  /** See `SessionPositions`. Undefined in a process without a database, which does not know the layout. */
  private readonly stage: number | undefined;
  private readonly issuesTokens: boolean;

  /** @param databases one of each cluster */
  constructor(
    databases: readonly LogOwner[],
    private readonly config: SessionsConfig,
    private readonly sessionTokens: SessionTokens,
    /** The account of a valid bearer token. */
    private readonly accountOf: (bearer: string) => string | undefined,
  ) {
    this.logs = databases.map((database) => ({
      id: clusterIdOf(database.cluster),
      database,
      wal: new CurrentWal(database.members),
      reached: startPosition,
    }));
    this.context = { logs: new Map(this.logs.map(({ id, wal }) => [id, wal])), tokens: sessionTokens };
    const hasSeveralClusters = databases.some((database) => !policyOf(database).sharesPositions);
    this.stage = databases.length === 0 ? undefined : hasSeveralClusters ? config.stage : 0;
    // The cluster of another service may have replicas, although those of this one have none.
    const mayHaveReplicas = hasSeveralClusters || databases.some(({ isReplicated }) => isReplicated);
    const mayHaveCache = databases.length > 0 && config.stage >= firstStageWithCache;
    this.issuesTokens = config.hasKey && (mayHaveReplicas || mayHaveCache);
  }

  /** @throws Problem `unknown-consistency`, `session-invalid`, `session-foreign` */
  begin(headers: ReadHeaders): RequestReads {
    const requirement = parseRequirement(headers.consistency, this.config);
    // The route decides whether a token is required, and rejects an invalid one.
    const account = headers.bearer === undefined ? undefined : this.accountOf(headers.bearer);
    const session = headers.session === undefined ? undefined : this.accept(headers.session, account);
    if (headers.isKeyedWrite !== true) return this.newReads(requirement, account, session);
    // A 409 tells a client to give up its key, so a keyed write must never get `session-lost`, not even from a service
    // that it calls. Strong reads need no position. A lost position stays in the token, and the next read reports it.
    const requestReads = this.newReads({ ...requirement, level: 'strong' }, account, session);
    requestReads.toleratesLoss = true;
    return requestReads;
  }

  /** For a call from another process, which has already checked the client's headers. */
  join(consistency: string, token: string | undefined): RequestReads {
    const requirement = parseRequirement(consistency, this.config);
    const session = token === undefined ? undefined : this.sessionTokens.read(token);
    return this.newReads(requirement, session?.account, session);
  }

  /**
   * Checks that the database still has all data that the session has seen and written.
   *
   * @throws Problem `session-lost`
   */
  async check(requestReads: RequestReads): Promise<void> {
    if (requestReads.session === undefined || requestReads.toleratesLoss || !this.issuesTokens) return;
    for (const log of this.logs) {
      if (!log.database.isReplicated) continue;
      const { written, seen } = requestReads.positionsIn(log.id);
      for (const position of [written, seen]) {
        const place = log.wal.locationOf(position);
        if (place === 'ahead') continue;
        if (place === 'lost' || (!isKnownToBeReached(log, place) && (await isBeyond(log, place))))
          throw sessionLost();
      }
      if (written.lsn === unplacedLsn) await placeWrites(log, requestReads, written.epoch);
    }
  }

  /** Response headers of a request that has only read. */
  headersOf(requestReads: RequestReads): Record<string, string> {
    const headers = sourceHeaders(requestReads);
    if (this.issuesTokens && requestReads.keepsSession) headers['X-Session'] = requestReads.token();
    return headers;
  }

  /** Response headers of a request that may have written data. Without `writes`, it may have written anywhere. */
  async headersAfterWrite(requestReads: RequestReads, writes?: Writes): Promise<Record<string, string>> {
    const headers = sourceHeaders(requestReads);
    if (!this.issuesTokens) return headers;
    await Promise.all(
      this.logs.map(async (log, index) => {
        const { cluster, isReplicated } = log.database;
        if (!isReplicated || writes?.databases.some((one) => one.cluster === cluster) === false) return;
        requestReads.hasWritten(log.id, await positionAfterWrite(log, requestReads.epochs[index] ?? 0));
      }),
    );
    headers['X-Session'] = requestReads.tokenAfterWrite(writes?.isRemote ?? true);
    return headers;
  }

  private newReads(
    requirement: ConsistencyRequirement,
    account: string | undefined,
    session: Session | undefined,
  ): RequestReads {
    const stage = this.stage ?? session?.positions.stage ?? 0;
    const positions = session?.positions.at(stage) ?? new SessionPositions(stage);
    return new RequestReads(requirement, account, session, positions, this.context);
  }

  /** A client with several requests in flight sends all tokens of their responses. */
  private accept(header: string, account: string | undefined): Session {
    const tokens = header.split(',', maxTokens + 1);
    if (tokens.length > maxTokens)
      throw new Problem('session-invalid', `Send at most ${maxTokens} tokens at once`);
    return tokens
      .map((token) => this.acceptOne(token.trim(), account))
      .reduce((one, other) => this.merge(one, other));
  }

  private acceptOne(token: string, account: string | undefined): Session {
    const session = this.sessionTokens.read(token);
    if (session === undefined)
      throw new Problem(
        'session-invalid',
        'Send the X-Session of the last response unchanged, or leave it out',
      );
    if (account !== undefined && session.account !== undefined && session.account !== account)
      throw new Problem('session-foreign', 'Leave X-Session out to start a new session');
    return session;
  }

  private merge(one: Session, other: Session): Session {
    if (one.account !== undefined && other.account !== undefined && one.account !== other.account)
      throw new Problem('session-foreign', 'The tokens belong to different accounts');
    return {
      account: one.account ?? other.account,
      positions: one.positions.union(other.positions, this.context.logs),
      wroteAtMs: Math.max(one.wroteAtMs, other.wroteAtMs),
    };
  }
}

/** True if this process already knows that the log has reached `lsn` in its current epoch. */
function isKnownToBeReached({ wal, reached, database }: Log, lsn: bigint): boolean {
  const covers = (position: Position): boolean => position.epoch === wal.epoch && position.lsn >= lsn;
  return (
    lsn === 0n || covers(reached) || database.members.replicas().some(({ replayed }) => covers(replayed))
  );
}

/** Whether the log has never reached this position in its current epoch; false if the primary does not respond. */
async function isBeyond(log: Log, lsn: bigint): Promise<boolean> {
  const { epoch } = log.wal;
  try {
    log.reached = await log.database.endOfLog();
  } catch {
    return false;
  }
  return log.reached.epoch === epoch && log.reached.lsn < lsn;
}

/**
 * Replaces an unplaced position by the primary's position, if the primary responds. Otherwise the session would read
 * only the primary, and the next asynchronous failover would count it as lost.
 */
async function placeWrites(log: Log, requestReads: RequestReads, epoch: number): Promise<void> {
  if (log.database.members.primaryName() === undefined) return;
  const position = await log.database.position().catch(() => undefined);
  const isKept = log.wal.locationOf({ epoch, lsn: unplacedLsn }) !== 'lost';
  if (position !== undefined && position.epoch >= epoch && isKept) requestReads.placeWrites(log.id, position);
}

/** An upper bound of a request's writes, in an epoch that is certain to contain them. @param epoch at its start */
async function positionAfterWrite(log: Log, epoch: number): Promise<Position> {
  try {
    const position = await log.database.position();
    if (position.epoch === epoch) return (log.reached = position);
  } catch {
    // The primary failed after the write.
  }
  return { epoch, lsn: unplacedLsn };
}

/** The servers that answered, and the age of their data. */
function sourceHeaders({ servers, cacheAgeMs }: RequestReads): Record<string, string> {
  const headers: Record<string, string> = {};
  if (servers.size > 0) {
    headers['X-Read-From'] = [...servers.keys()].join(', ');
    headers['X-Replica-Lag-Ms'] = String(Math.max(...servers.values()));
  }
  if (cacheAgeMs !== undefined) {
    headers['X-Read-From'] = servers.size === 0 ? 'cache' : `${headers['X-Read-From']}, cache`;
    headers['X-Cache-Age-Ms'] = String(cacheAgeMs);
  }
  return headers;
}

export function sessionLost(): Problem {
  return new Problem(
    'session-lost',
    'A failover or a restore may have removed a write that the client has made or seen. Leave X-Session out to start a new session, and ' +
      'read the data again.',
  );
}
