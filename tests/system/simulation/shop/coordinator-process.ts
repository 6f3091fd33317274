import {
  ExecuteReply_Outcome as WireOutcome,
  type ExecuteReply,
  type ExecuteRequest,
} from '#generated/tristate/coordinator/v1/coordinator.js';
import type { Outcome } from '#protocols/commit/messages.js';
import type { Failpoints } from '#service-kit/faults/failpoints.js';
import { receiveExecute, type ExecuteParts } from '#services/coordinator/api/coordinator.grpc.js';
import { Leadership } from '#services/coordinator/adapters/leadership.js';
import { GroupCommitLog } from '#services/coordinator/adapters/transaction-log.js';
import { ActiveCoordinator, type Term } from '#services/coordinator/domain/active-coordinator.js';
import { openTerm } from '#services/coordinator/open-term.js';
import { firstTermOf } from '#transactions/participant/terms.js';
import { ProcessLife } from '../kernel/process-life.js';
import { SimulatedProcess } from '../kernel/simulated-process.js';
import type { World } from '../kernel/world.js';
import { BranchChannels, type SendToParticipant } from './branch-channels.js';
import type { CoordinatorDatabase } from './coordinator-database.js';
import { DatabaseConnection } from './database-connection.js';
import { newLog, newTrace, noMetric } from './observation.js';
import { indexOfGid } from './orders-to-place.js';
import { SimulatedFailpoints } from './simulated-failpoints.js';

/** Receives each outcome that a coordinator reports, so that the simulation can check its invariants. */
export interface CoordinatorWatch {
  outcomeTold(gid: number, outcome: Outcome): void;
}

/** The shop's coordinator in a simulated process: active or standby, with its lease, its log and its terms. */
export class CoordinatorProcess {
  readonly process: SimulatedProcess;
  /** Number of transactions in flight. */
  openTransactions = 0;
  private coordinator: ActiveCoordinator | undefined;
  private connection: DatabaseConnection | undefined;
  private executeParts: ExecuteParts | undefined;
  private channels: BranchChannels | undefined;
  private isAccepting = false;

  constructor(
    private readonly world: World,
    private readonly database: CoordinatorDatabase,
    name: string,
    private readonly send: SendToParticipant,
    private readonly watch: CoordinatorWatch,
    private readonly maxOpen: number,
  ) {
    this.process = new SimulatedProcess(name);
    this.process.whenStarted.push(() => this.start());
    this.process.whenCrashed.push(() => this.end());
    world.add(this.process);
  }

  /** The term in which it considers itself the active coordinator and takes requests; 0 at a standby. */
  get activeTerm(): number {
    return this.isAccepting ? (this.coordinator?.termNumber ?? 0) : 0;
  }

  /** Only the streams of the current term are open. */
  get openChannels(): BranchChannels | undefined {
    return this.channels?.isOpen === true ? this.channels : undefined;
  }

  /** Opens a stream for requests. It breaks at the end of the term, and loses the requests in flight. */
  openStream(): (request: ExecuteRequest, reply: (reply: ExecuteReply) => void) => void {
    const { executeParts, activeTerm } = this;
    return (request, reply) => {
      if (executeParts === undefined || this.activeTerm !== activeTerm) return;
      const tell = (answer: ExecuteReply): void => {
        if (this.activeTerm !== activeTerm) return;
        const { outcome, code } = answer;
        const gid = indexOfGid(answer.gid);
        if (outcome === WireOutcome.COMMITTED) this.watch.outcomeTold(gid, { outcome: 'committed' });
        if (outcome === WireOutcome.ABORTED) this.watch.outcomeTold(gid, { outcome: 'aborted', code });
        reply(answer);
      };
      receiveExecute(executeParts, request).then(
        (replies) => [replies ?? []].flat().forEach(tell),
        // After an error, the request gets no response.
        () => undefined,
      );
    };
  }

  /** Repairs a diverged transaction, on request of an operator. */
  repair(gid: string): void {
    const repair = this.coordinator?.repair(gid);
    // After an error, the operator asks again.
    if (repair !== undefined && repair !== 'standby') repair.catch(() => undefined);
  }

  private start(): void {
    const life = new ProcessLife(this.world, this.process);
    const sql = new DatabaseConnection(life, this.database);
    const logger = newLog(life);
    const failpoints = new SimulatedFailpoints(life);
    const accept = (isAccepting: boolean): void => {
      if (!life.isOver) this.isAccepting = isAccepting;
    };
    const intake = { resume: () => accept(true), suspend: () => accept(false) };
    const open = (term: number): Term => this.openTerm(term, { life, sql, failpoints, leadership });
    const coordinator = new ActiveCoordinator(open, intake, logger, life);
    const leadership: Leadership = new Leadership({
      sql,
      processName: this.process.name,
      firstTerm: () => firstTermOf(this.database.cluster?.epoch ?? 1),
      callbacks: coordinator,
      failpoints,
      metrics: { coordinatorActive: noMetric, coordinatorTerm: noMetric, traffic: { term: undefined } },
      logger,
      clock: life,
    });
    this.database.cluster?.onEpoch(life, () => leadership.beginAgain('the database is in a new epoch'));
    this.coordinator = coordinator;
    this.connection = sql;
    this.executeParts = { coordinator, failpoints, logger, trace: newTrace(life), epoch: () => 0 };
    void leadership.start();
  }

  private openTerm(term: number, { life, sql, failpoints, leadership }: LifeParts): Term {
    const logger = newLog(life);
    const trace = newTrace(life, ({ gid, what }) => {
      if (what.kind === 'ended') this.watch.outcomeTold(indexOfGid(gid), toOutcome(what.outcome));
    });
    const { cluster } = this.database;
    const epoch = cluster?.epoch;
    const log = new GroupCommitLog({
      sql,
      term,
      isOver: () => cluster?.epoch !== epoch,
      stalled: cluster && (() => this.openChannels?.askToWait()),
      termEnded: () => leadership.depose(term, 'the log contains a later term'),
      metrics: { logRecords: noMetric, logWrites: noMetric },
      logger,
      clock: life,
    });
    return openTerm({
      number: term,
      log,
      connect: (inbox) => {
        this.channels = new BranchChannels({ life, term, inbox, failpoints, trace, send: this.send });
        return this.channels;
      },
      depose: (why) => leadership.depose(term, why),
      hasOwnCluster: cluster !== undefined,
      maxOpen: this.maxOpen,
      failpoints,
      trace,
      metrics: {
        transactions: noMetric,
        // An observation must not wait for the end of a pause: it would overwrite a later count.
        transactionsOpen: {
          set: (count) => {
            if (!life.isOver) this.openTransactions = count;
          },
        },
        transactionsDiverged: noMetric,
        inDoubt: noMetric,
      },
      logger,
      clock: life,
    });
  }

  /** Only the database's data outlives a crash. */
  private end(): void {
    this.connection?.crash();
    this.coordinator = undefined;
    this.channels = undefined;
    this.isAccepting = false;
    this.openTransactions = 0;
  }
}

interface LifeParts {
  readonly life: ProcessLife;
  readonly sql: DatabaseConnection;
  readonly failpoints: Failpoints;
  readonly leadership: Leadership;
}

/** From the text in a trace, for example `aborted out-of-stock`. */
function toOutcome(text: string): Outcome {
  return text === 'committed'
    ? { outcome: 'committed' }
    : { outcome: 'aborted', code: text.slice('aborted '.length) };
}
