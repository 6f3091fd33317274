import {
  BranchReply_Result as Result,
  Phase as WirePhase,
  type BranchReply,
} from '#generated/tristate/participant/v1/participant.js';
import { preCommittedTimeoutMs, waitingTimeoutMs } from '#protocols/commit/three-phase-commit/participant.js';
import { olderThan as isOlderThan } from '#database/postgres/older-than.js';
import { acknowledgesNothing, type Statement } from '#database/postgres/sql.js';
import type { Clock } from '../runtime/clock.js';
import type { Log } from '../runtime/observers.js';
import type { Trace } from '#service-kit/trace/trace.js';
import type { BranchDatabase } from './branch-database.js';
import type { BranchHandler, BranchKey } from './branch-handler.js';
import { hasJumped, type ClockReading } from './clock-jumps.js';
import type { DecidedAlone, ThreePhaseBranches } from './three-phase-branches.js';
import { branchesOfBatch, preparedBatches } from './legacy-batches.js';
import type { Terms } from './terms.js';

/** Pause between two scans while the service has an open branch. */
const betweenLooksMs = 500;
/**
 * Pause after a scan that has found no open branch. A branch that begins during this pause cannot be overdue before the
 * shortest timeout, so it is found as early as with frequent scans.
 */
const restMs = Math.min(waitingTimeoutMs, preCommittedTimeoutMs) + betweenLooksMs;
/** Time that a branch may be prepared (2PC) or tried (TCC) before the participant asks the coordinator. */
const inDoubtAfterMs = 3_000;
/**
 * How long 3PC branches wait for the coordinator, instead of deciding alone, after this process has restarted or after
 * an outage of the participant's or the coordinator's database. A timeout that expired during such an outage does not
 * show that the coordinator has failed.
 *
 * The wait is long enough for a failover of the coordinator's database. After a failover, the coordinator must store a
 * new term (its leadership number) before it continues, and that write may have to wait for a replica.
 */
export const afterFailoverMs = 15_000;
/** Maximum number of branches for each scan. */
const maxBranches = 100;

/** Sends a message to every coordinator with an open stream. @returns the number of coordinators */
export type Tell = (reply: BranchReply) => number;

export interface InDoubtScannerParts {
  readonly database: BranchDatabase;
  /** All have the same schema. The first one ends branches of 3PC, which needs only the fence. */
  readonly handlers: readonly [BranchHandler, ...BranchHandler[]];
  readonly threePhase: ThreePhaseBranches;
  readonly terms: Terms;
  readonly sendToCoordinators: Tell;
  /** When a coordinator first connected to this process, by `clock`. Infinity until then. */
  readonly firstConnectionAtMs: () => number;
  readonly trace: Trace;
  readonly logger: Log;
  readonly clock: Clock;
}

interface Waiting {
  /** A row of the kind `open` says that some branch is prepared or tried, however recently. */
  readonly kind: 'prepared' | 'batch' | 'tried' | 'three-phase' | 'term' | 'clock' | 'open';
  /** For the kind `batch` (see LegacyBatches), this is the name of the batch's prepared transaction. */
  readonly gid: string | null;
  readonly branch: number | null;
  /** The highest term known to any instance of the service. Of `clock`: the database's epoch milliseconds. */
  readonly term: number | null;
  /** For the kind `three-phase`, the time since the branch was prepared. */
  readonly ageMs: number | null;
}

/**
 * Finds branches that have waited too long for a decision.
 *
 * Under 2PC and TCC, a participant must not decide alone. It reports the branch as in doubt. The coordinator
 * finds the decision in its log, or presumes abort (R*: Mohan, Lindsay, Obermarck, TODS 11(4), 1986).
 * Branches of 3PC decide alone.
 *
 * Each instance of the service scans. A compare-and-set in the database makes sure that each branch is
 * decided once.
 */
export class InDoubtScanner {
  private readonly find: Statement<Waiting>;
  private cancelNext = (): void => undefined;
  private looking: Promise<void> | undefined;
  private stopped = false;
  private decidesAloneFromMs = -Infinity;
  private pauseMs = betweenLooksMs;
  private knownOutages: number | undefined;
  private databaseClock: ClockReading | undefined;

  constructor(private readonly parts: InDoubtScannerParts) {
    this.find = findWaiting(parts.handlers);
    this.knownOutages = parts.database.members.outages;
    parts.database.members.onEpoch(() => this.waitForCoordinator());
  }

  /**
   * Keeps 3PC branches whose timeout has expired from deciding alone, for `afterFailoverMs`. Call this after an outage
   * of this service's or the coordinator's database.
   */
  waitForCoordinator(): void {
    this.decidesAloneFromMs = this.parts.clock.nowMs() + afterFailoverMs;
  }

  start(): void {
    this.cancelNext = this.parts.clock.after(this.pauseMs, () => {
      this.looking = this.scanAndReschedule();
    });
  }

  /** Waits for the scan in progress. */
  async stop(): Promise<void> {
    this.stopped = true;
    this.cancelNext();
    await this.looking;
  }

  /** Scans once. */
  async scan(): Promise<void> {
    const sentAtMs = this.parts.clock.nowMs();
    this.pauseMs = betweenLooksMs;
    const waiting = await this.parts.database.run(this.find, []).catch((error: unknown) => {
      // A database that restarts without a failover keeps its epoch, so a failed query is a sign of an outage too.
      this.waitForCoordinator();
      throw error;
    });
    this.watchOutages();
    this.watchClock(waiting, sentAtMs);
    if (waiting.every(({ kind }) => kind === 'term' || kind === 'clock')) this.pauseMs = restMs;
    for (const { kind, gid, branch, term, ageMs } of waiting) {
      if (kind === 'term') this.parts.terms.learn(term ?? 0);
      else if (kind === 'clock' || kind === 'open') continue;
      else if (kind === 'three-phase' && this.mayHaveMissedMessages(ageMs ?? 0)) continue;
      else if (kind === 'batch') {
        for (const key of branchesOfBatch(gid ?? '')) await this.resolveBranch('prepared', key);
      } else if (gid !== null && branch !== null) await this.resolveBranch(kind, { gid, branch });
    }
  }

  /**
   * True if a 3PC branch of this age was prepared before any coordinator had connected to this process, for example
   * before a crash, and the coordinator has not yet had time to repeat its messages. The coordinator may have sent
   * pre-commit while this process was down, so an abort by timeout could contradict the other branches. If no
   * coordinator connects, the branch blocks: 3PC cannot recover from a failure of all its processes without waiting.
   */
  private mayHaveMissedMessages(ageMs: number): boolean {
    const connectedForMs = this.parts.clock.nowMs() - this.parts.firstConnectionAtMs();
    return connectedForMs < Math.min(ageMs, afterFailoverMs);
  }

  /** An outage can begin and end between two scans. */
  private watchOutages(): void {
    const { outages } = this.parts.database.members;
    if (outages !== this.knownOutages) this.waitForCoordinator();
    this.knownOutages = outages;
  }

  /** After a jump of the database's clock, the ages of the waiting branches are wrong. So their timeouts begin again. */
  private watchClock(waiting: readonly Waiting[], sentAtMs: number): void {
    const clockMs = waiting.find(({ kind }) => kind === 'clock')?.term ?? undefined;
    if (clockMs === undefined) return;
    const reading = { clockMs, sentAtMs, receivedAtMs: this.parts.clock.nowMs() };
    if (this.databaseClock !== undefined && hasJumped(this.databaseClock, reading)) {
      const timeoutMs = Math.max(waitingTimeoutMs, preCommittedTimeoutMs);
      this.decidesAloneFromMs = Math.max(this.decidesAloneFromMs, reading.receivedAtMs + timeoutMs);
    }
    this.databaseClock = reading;
  }

  private async scanAndReschedule(): Promise<void> {
    try {
      await this.scan();
    } catch (error) {
      this.parts.logger.warn({ err: error }, 'the search for branches in doubt failed');
    }
    if (!this.stopped) this.start();
  }

  private async resolveBranch(kind: 'prepared' | 'tried' | 'three-phase', key: BranchKey): Promise<void> {
    if (kind === 'three-phase') return this.decideAlone(key);
    const [phase, name] =
      kind === 'tried' ? [WirePhase.TRY, 'try' as const] : [WirePhase.PREPARE, 'prepare' as const];
    this.sendReply(key, { phase, result: Result.IN_DOUBT, code: '' }, `${name}: in doubt`);
  }

  private async decideAlone(key: BranchKey): Promise<void> {
    const { handlers, threePhase, trace, logger, clock } = this.parts;
    if (clock.nowMs() < this.decidesAloneFromMs) return;
    let decision: DecidedAlone | undefined;
    try {
      decision = await threePhase.decideAlone(key, handlers[0]);
    } catch (error) {
      // Another instance, or the coordinator's decision, holds the locks. The next scan finds the branch if
      // it is still undecided.
      logger.warn({ err: error, ...key }, 'a branch of 3PC was not decided alone');
    }
    if (decision === undefined) return;
    logger.warn({ ...key, decision }, 'the coordinator was silent: this branch of 3PC has decided alone');
    const { gid, branch } = key;
    trace.record(gid, gid, { kind: 'decided-alone', branch, decision });
    const phase = decision === 'committed' ? WirePhase.PRE_COMMIT : WirePhase.CAN_COMMIT;
    this.sendReply(key, { phase, result: Result.DECIDED_ALONE, code: decision }, `${decision} alone`);
  }

  private sendReply(
    key: BranchKey,
    said: Pick<BranchReply, 'phase' | 'result' | 'code'>,
    message: string,
  ): void {
    const { gid, branch } = key;
    const { trace } = this.parts;
    const sentAtUs = trace.clock.tick();
    const listeners = this.parts.sendToCoordinators({
      gid,
      branch,
      ...said,
      sender: trace.process,
      sentAtUs,
      actions: [],
    });
    if (listeners > 0) trace.record(gid, gid, { kind: 'sent', message, branch, to: 'coordinator' }, sentAtUs);
  }
}

/** Waiting branches, by the database's clock. Prepared transactions with other names are ignored. */
function findWaiting(handlers: InDoubtScannerParts['handlers']): Statement<Waiting> {
  const [{ schema }] = handlers;
  const olderThan = (column: string, ms: number): string => isOlderThan(column, `'${ms} milliseconds'`);
  const tried = handlers.map(({ reservations }) =>
    reservations === undefined
      ? ''
      : `
      UNION ALL (
        SELECT DISTINCT 'tried', gid::text, branch::int, NULL::bigint, NULL::bigint FROM ${reservations}
        WHERE ${olderThan('at', inDoubtAfterMs)} LIMIT ${maxBranches}
      )`,
  );
  const tables = [
    'prepared',
    preparedBatches(schema),
    ...handlers.flatMap(({ reservations }) => reservations ?? []),
  ];
  return {
    name: `${schema}-look-out`,
    isBackground: true,
    writersOf: acknowledgesNothing,
    text: `
      WITH prepared AS MATERIALIZED (
        SELECT split_part(gid, '/', 1) AS gid, split_part(gid, '/', 2)::int AS branch,
               gid LIKE '%/3pc' AS three_phase, prepared AS at
        FROM pg_prepared_xacts
        WHERE database = current_database()
          AND gid ~ '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/[0-9]{1,3}(/3pc)?$'
      ), waiting AS (
        SELECT CASE WHEN three_phase THEN 'three-phase' ELSE 'prepared' END AS kind, prepared.gid, prepared.branch,
               (extract(epoch FROM now() - prepared.at) * 1000)::bigint AS age_ms
        FROM prepared LEFT JOIN ${schema}.three_phase AS marker
          ON three_phase AND marker.gid = prepared.gid::uuid AND marker.branch = prepared.branch
        WHERE CASE
          WHEN NOT three_phase THEN ${olderThan('prepared.at', inDoubtAfterMs)}
          WHEN marker.state IS NULL THEN ${olderThan('prepared.at', waitingTimeoutMs)}
          WHEN marker.state = 'pre-committed' THEN ${olderThan('marker.at', preCommittedTimeoutMs)}
          -- A copy that had decided did not get to its end.
          ELSE true
        END
        LIMIT ${maxBranches}
      )
      SELECT kind, gid, branch, NULL::bigint AS term, age_ms AS "ageMs" FROM waiting
      UNION ALL (
        SELECT 'batch', name, NULL, NULL, NULL FROM ${preparedBatches(schema)}
        WHERE ${olderThan('prepared', inDoubtAfterMs)}
        LIMIT ${maxBranches}
      )
      UNION ALL SELECT 'open', NULL, NULL, NULL, NULL
        WHERE ${tables.map((table) => `EXISTS (SELECT FROM ${table})`).join(' OR ')}
      UNION ALL SELECT 'clock', NULL, NULL, (extract(epoch FROM now()) * 1000)::bigint, NULL
      UNION ALL SELECT 'term', NULL, NULL, term, NULL FROM ${schema}.participant_term${tried.join('')}`,
  };
}
