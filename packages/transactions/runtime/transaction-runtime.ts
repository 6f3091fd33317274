import { commitProtocols, type CommitProtocolName } from '#protocols/commit/catalogue.js';
import { assertNever, invariant } from '#protocols/assert.js';
import type { CommitProtocol, Effect, Event, LogRecord, Outcome } from '#protocols/commit/messages.js';
import type { Phase } from '#protocols/commit/phases.js';
import type { Failpoint, LoggedStep } from '#protocols/commit/failpoints.js';
import { InjectedFault, type Failpoints, type Hit } from '#service-kit/faults/failpoints.js';
import type { What } from '#protocols/trace/protocol-event.js';
import type { Trace } from '#service-kit/trace/trace.js';
import type { Branch } from '../branches/branch.js';
import { sleep, systemClock, type Clock } from './clock.js';
import type { Count, Durations, Level, Log } from './observers.js';
import { RecentTransactions } from './recent-transactions.js';

/** A transaction as stored in its begin record. */
export interface Transaction {
  /** A UUIDv7. */
  readonly gid: string;
  readonly protocol: CommitProtocolName;
  readonly branches: readonly Branch[];
  /** Correlation id of the request that began it. */
  readonly correlationId: string;
}

export interface BranchMessage {
  readonly gid: string;
  readonly branch: number;
  readonly phase: Phase;
  readonly attempt: number;
  readonly code: string;
  readonly action: Branch;
  readonly correlationId: string;
}

/** The coordinator's log. Records become durable in the order in which they were appended. */
export interface TransactionLog {
  /**
   * Resolves when the record and all earlier ones are on disk. It retries without a limit. A record that is
   * not forced may wait for others.
   */
  append(transaction: Transaction, record: LogRecord, forced: boolean): Promise<void>;
}

export type BranchEvent = Extract<Event, { type: 'done' | 'refused' | 'decided-alone' }>;

/** Sends messages to participants, and may lose them. */
export interface BranchSender {
  /** Undefined, the usual case, if the next effect need not wait. */
  send(message: BranchMessage): Promise<void> | undefined;
}

/** Outcome of a transaction in this process; `dropped`: another coordinator will finish it. */
export type Ending = Outcome | 'dropped';

interface Running {
  readonly transaction: Transaction;
  readonly protocol: CommitProtocol<unknown>;
  readonly startedMs: number;
  readonly waiters: ((ending: Ending) => void)[];
  /** Each function cancels one timer. */
  readonly timers: Set<() => void>;
  readonly events: Event[];
  /** The latest messages, logged if the branches diverge. */
  readonly messages: string[];
  state: unknown;
  busy: boolean;
  dropped: boolean;
}

interface RuntimeParts {
  readonly log: TransactionLog;
  readonly sender: BranchSender;
  readonly failpoints: Failpoints;
  readonly trace: Trace;
  readonly metrics: {
    readonly transactions: Durations;
    readonly transactionsDiverged: Count;
    readonly transactionsOpen: Level;
  };
  readonly logger: Log;
  /** Maximum number of open transactions. Others are rejected without any effect. */
  readonly maxOpen: number;
  /** Default: the system's. */
  readonly clock?: Clock;
}

/** Maximum number of stored messages for each transaction. */
const maxMessages = 32;

/** Maximum number of stored outcomes, equal to the maximum of open transactions. */
const maxEnded = 4_096;

/** Delay before the retry of a log write that an injected fault has failed. */
const failedWriteRetryMs = 100;

/**
 * Executes the effects of the commit protocols. Each open transaction has one state, and handles one event at
 * a time. Effects run in the order of the protocol. A forced record is on disk before the next effect.
 */
export class TransactionRuntime {
  private readonly open = new Map<string, Running>();
  /** Outcomes of the latest transactions, so that a late request does not start one of them again. */
  private readonly ended = new RecentTransactions<Outcome>(maxEnded);
  private readonly clock: Clock;
  private isDropped = false;

  constructor(private readonly parts: RuntimeParts) {
    this.clock = parts.clock ?? systemClock;
  }

  isOpen(gid: string): boolean {
    return this.open.has(gid);
  }

  /** Whether the transaction is open, or has ended here recently. */
  knows(gid: string): boolean {
    return this.open.has(gid) || this.ended.get(gid) !== undefined;
  }

  /** Whether the transaction may have ended here so long ago that only the log knows it. */
  mayHaveForgotten(gid: string): boolean {
    return this.ended.mayHaveForgotten(gid);
  }

  /** Correlation id of the request behind a transaction; undefined if the transaction is not open. */
  correlationOf(gid: string): string | undefined {
    return this.open.get(gid)?.transaction.correlationId;
  }

  /**
   * Runs a transaction to its end, or joins it if it is open. `resumed`: it may have been open before,
   * without a record in the log.
   */
  execute(transaction: Transaction, resumed = false): Promise<Ending> | 'overloaded' {
    if (this.isDropped) return Promise.resolve('dropped');
    const ended = this.ended.get(transaction.gid);
    if (ended !== undefined) return Promise.resolve(ended);
    const running = this.open.get(transaction.gid);
    if (running?.dropped === true) return Promise.resolve('dropped');
    if (running === undefined && this.open.size >= this.parts.maxOpen) return 'overloaded';
    const joined = running ?? this.start(transaction);
    const ending = new Promise<Ending>((resolve) => joined.waiters.push(resolve));
    if (running === undefined) this.begin(joined, resumed);
    return ending;
  }

  /** Continues a transaction that a coordinator with a lower term left open. */
  recover(transaction: Transaction, records: readonly LogRecord[], term: number): void {
    if (this.isDropped || this.open.has(transaction.gid)) return;
    const running = this.start(transaction);
    const kinds = records.map(({ kind }) => kind);
    this.recordEvent(running, { kind: 'took-over', term, records: kinds });
    this.deliver(running, { type: 'recover', records });
  }

  /** Handles a participant's response. Responses for ended transactions are ignored. */
  receive(gid: string, event: BranchEvent): void {
    const running = this.open.get(gid);
    if (running === undefined || event.branch >= running.transaction.branches.length) return;
    remember(running, `${describe(event)} from branch ${event.branch}`);
    this.deliver(running, event);
  }

  /** A branch has committed, and cannot follow the abort of its open transaction. That ends as diverged. */
  endCommittedBranch(gid: string, branch: number, phase: 'cancel' | 'abort'): void {
    const running = this.open.get(gid);
    if (running === undefined) return;
    this.diverged(running, [branch]);
    void this.append(running, { kind: 'diverged', branches: [branch] }, false);
    this.receive(gid, { type: 'done', branch, phase });
  }

  /** Abandons all transactions. They stay open in the log, and the next coordinator recovers them. */
  drop(): void {
    this.isDropped = true;
    for (const running of this.open.values()) abandon(running);
    this.open.clear();
    this.parts.metrics.transactionsOpen.set(0);
  }

  private start(transaction: Transaction): Running {
    const protocol = commitProtocols[transaction.protocol];
    const running: Running = {
      transaction,
      protocol,
      startedMs: this.clock.nowMs(),
      waiters: [],
      timers: new Set(),
      events: [],
      messages: [],
      state: protocol.initial(transaction.branches.length, endsWithOrder(transaction.branches)),
      busy: false,
      dropped: false,
    };
    this.open.set(transaction.gid, running);
    this.parts.metrics.transactionsOpen.set(this.open.size);
    return running;
  }

  /**
   * If the begin record is not forced, participants may know a transaction that the log lacks. So they are
   * asked as after a restart.
   */
  private begin(running: Running, resumed: boolean): void {
    const { recovers, forcesBegin } = running.protocol;
    if (!resumed || !recovers || forcesBegin) {
      this.deliver(running, { type: 'begin' });
      return;
    }
    void this.append(running, { kind: 'begin' }, false);
    this.deliver(running, { type: 'recover', records: [{ kind: 'begin' }] });
  }

  private deliver(running: Running, event: Event): void {
    if (running.dropped) return;
    running.events.push(event);
    if (!running.busy) void this.work(running);
  }

  private async work(running: Running): Promise<void> {
    running.busy = true;
    try {
      for (let event = running.events.shift(); event !== undefined; event = running.events.shift()) {
        const { state, effects } = running.protocol.step(running.state, event);
        running.state = state;
        for (const effect of effects) {
          // Only effects that the protocol requires to wait do so. The others run in one turn of the event
          // loop.
          const performed = this.perform(running, effect);
          if (performed !== undefined) await performed;
          if (running.dropped) return;
        }
      }
    } catch (error) {
      // A violated invariant: the transaction stays open in the log, for an operator.
      this.parts.logger.fatal({ err: error, gid: running.transaction.gid }, 'a transaction was stopped');
      abandon(running);
    } finally {
      running.busy = false;
    }
  }

  private perform(running: Running, effect: Effect): Promise<void> | undefined {
    const { transaction } = running;
    switch (effect.type) {
      case 'persist':
        return this.persist(running, effect.record, effect.forced);
      case 'send': {
        const action = transaction.branches[effect.branch];
        invariant(action !== undefined, 'a message goes to a branch of the transaction');
        const { gid, correlationId } = transaction;
        const { branch, phase, attempt, code } = effect;
        remember(running, `${phase} to branch ${branch}`);
        return this.parts.sender.send({ gid, branch, phase, attempt, code, action, correlationId });
      }
      case 'schedule':
        this.schedule(running, effect);
        return undefined;
      case 'diverged':
        this.diverged(running, effect.branches);
        return undefined;
      case 'reply':
        this.reply(running, effect.outcome);
        return undefined;
      case 'forget':
        clearTimers(running);
        this.open.delete(transaction.gid);
        this.parts.metrics.transactionsOpen.set(this.open.size);
        return undefined;
      default:
        return assertNever(effect);
    }
  }

  private persist(running: Running, record: LogRecord, forced: boolean): Promise<void> | undefined {
    const point = `coordinator.${stepOf(record)}.before-log` as const;
    const hit = this.parts.failpoints.hit(point, running.transaction);
    if (hit === undefined) return this.append(running, record, forced);
    return this.pass(point, running, hit).then(() => this.append(running, record, forced));
  }

  private append(running: Running, record: LogRecord, forced: boolean): Promise<void> | undefined {
    if (running.dropped) return undefined;
    const written = this.parts.log
      .append(running.transaction, record, forced)
      .then(() => this.logged(running, record, forced));
    return forced ? written : undefined;
  }

  private logged(running: Running, record: LogRecord, forced: boolean): Promise<void> | undefined {
    this.recordEvent(running, { kind: 'logged', record: record.kind, forced });
    const point = `coordinator.${stepOf(record)}.after-log` as const;
    const hit = this.parts.failpoints.hit(point, running.transaction);
    return hit === undefined ? undefined : this.pass(point, running, hit);
  }

  /** Waits at the failpoint of a log write. A failed write is retried while the fault is active. */
  private async pass(point: Failpoint, running: Running, first: Promise<Hit>): Promise<void> {
    const { failpoints, logger } = this.parts;
    for (
      let hit: Promise<Hit> | undefined = first;
      hit !== undefined && !running.dropped;
      hit = failpoints.hit(point, running.transaction)
    ) {
      try {
        await hit;
        return;
      } catch (error) {
        if (!(error instanceof InjectedFault)) throw error;
        logger.warn({ err: error }, 'the transaction log cannot be written; trying again');
        await sleep(this.clock, failedWriteRetryMs);
      }
    }
  }

  private schedule(running: Running, { timer, round, delayMs }: Extract<Effect, { type: 'schedule' }>): void {
    const cancel = this.clock.after(delayMs, () => {
      running.timers.delete(cancel);
      this.deliver(running, { type: 'timer', timer, round });
    });
    running.timers.add(cancel);
  }

  private reply(running: Running, outcome: Outcome): void {
    const { metrics, logger } = this.parts;
    const { gid, protocol, correlationId } = running.transaction;
    const seconds = (this.clock.nowMs() - running.startedMs) / 1_000;
    metrics.transactions.observe({ protocol, outcome: outcome.outcome }, seconds);
    logger.debug({ gid, correlationId, protocol, ...outcome }, 'transaction ended');
    this.recordEvent(running, { kind: 'ended', outcome: textOf(outcome) });
    this.ended.set(gid, outcome);
    for (const resolve of running.waiters) resolve(outcome);
  }

  private diverged(running: Running, branches: readonly number[]): void {
    const { metrics, logger } = this.parts;
    const { gid, correlationId } = running.transaction;
    const detail = running.messages.join(', ');
    metrics.transactionsDiverged.inc({});
    logger.error({ gid, correlationId, branches, messages: detail }, 'a transaction has diverged');
    this.recordEvent(running, { kind: 'diverged', branches, detail });
  }

  private recordEvent({ transaction: { gid, correlationId } }: Running, what: What): void {
    this.parts.trace.record(gid, correlationId, what);
  }
}

/** For example `aborted out-of-stock`. */
function textOf(outcome: Outcome): string {
  return outcome.outcome === 'committed' ? 'committed' : `aborted ${outcome.code}`;
}

function stepOf({ kind }: LogRecord): LoggedStep {
  return kind === 'commit' || kind === 'abort' ? 'decision' : kind;
}

/** Only branches that decide alone diverge because of the messages. */
function remember(running: Running, message: string): void {
  const { protocol, messages } = running;
  if (!protocol.decidesAlone) return;
  messages.push(message);
  if (messages.length > maxMessages) messages.shift();
}

/** For example `prepare: refused out-of-stock`. */
export function describe(event: BranchEvent): string {
  switch (event.type) {
    case 'done':
      return `${event.phase}: done`;
    case 'refused':
      return `${event.phase}: refused ${event.code}`;
    case 'decided-alone':
      return `decided alone: ${event.outcome}`;
    default:
      return assertNever(event);
  }
}

/** The transaction takes no further step in this term. */
function abandon(running: Running): void {
  running.dropped = true;
  clearTimers(running);
  for (const resolve of running.waiters.splice(0)) resolve('dropped');
}

function clearTimers(running: Running): void {
  for (const cancel of running.timers) cancel();
  running.timers.clear();
}

/** The order service learns an outcome through its own branch, even under the protocol `none`. */
function endsWithOrder(branches: readonly Branch[]): boolean {
  const last = branches.at(-1);
  return last?.participant === 'order' && last.action === 'confirmOrder';
}
