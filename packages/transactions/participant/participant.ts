import {
  BranchReply_Result as Result,
  Phase as WirePhase,
  type BranchReply,
  type BranchRequest,
} from '#generated/tristate/participant/v1/participant.js';
import { reportPosition, reportsPositions } from '#database/consistency/reported-position.js';
import { InjectedFault, type Failpoints, type Hit } from '#service-kit/faults/failpoints.js';
import { messageCopies } from '#service-kit/faults/message-copies.js';
import { systemClock, type Clock } from '../runtime/clock.js';
import type { Count, Durations, Log } from '../runtime/observers.js';
import type { Trace } from '#service-kit/trace/trace.js';
import type { Traffic } from '#service-kit/traffic/traffic.js';
import type { BranchDatabase } from './branch-database.js';
import {
  decisions,
  invalid,
  isRepairPhase,
  validMessage,
  type Answer,
  type InvalidCode,
  type ParticipantPhase,
} from './branch-message.js';
import type { BranchGoal, BranchHandler } from './branch-handler.js';
import type { BranchRepair, BranchRepairs } from './branch-repairs.js';
import { BranchErrors } from './branch-errors.js';
import { BranchExecutor, type Task } from './branch-executor.js';
import { Handlers } from './handlers.js';
import { InDoubtScanner, type Tell } from './in-doubt-scanner.js';
import { Terms } from './terms.js';
import { answerIfRetired } from './retired-branch.js';

export interface ParticipantOptions {
  /** Service whose failpoints the participant has; undefined in a process without messages. */
  readonly service: string | undefined;
  readonly database: BranchDatabase;
  readonly metrics: {
    readonly branches: Durations;
    readonly messagesRejected: Count;
    readonly setsDivided: Count;
    readonly traffic?: Pick<Traffic, 'countWork'>;
  };
  readonly logger: Log;
  readonly failpoints: Failpoints;
  readonly trace: Trace;
  /** Default: the system's. */
  readonly clock?: Clock;
}

type Moment = 'after-receive' | 'before-log' | 'after-log' | 'before-reply';

const noReplies: readonly BranchReply[] = [];
const wireResult = { done: Result.DONE, refused: Result.REFUSED, invalid: Result.INVALID } as const;

/** Phases whose changes other transactions can see. */
const visible = new Set<ParticipantPhase>([
  'apply',
  'try',
  'confirm',
  'cancel',
  'commit',
  'do-commit',
  'redo',
  'undo',
]);

/** Phases that end a branch of a committed transaction. */
const committing = new Set<ParticipantPhase>(['apply', 'confirm', 'commit', 'do-commit']);

/** Phases that begin a branch. */
const beginning = new Set<ParticipantPhase>(['apply', 'try', 'prepare', 'can-commit']);

/**
 * A service's side of every commit protocol. It carries out each message and responds. After an error it does
 * not respond, and the coordinator retries: a participant must not report an outcome that it does not know.
 */
export class Participant {
  readonly errors: BranchErrors;
  private readonly clock: Clock;
  private readonly executor: BranchExecutor;
  private readonly handlers = new Handlers();
  /** Messages in flight. A repetition is dropped, since the first one will get a response. */
  private readonly running = new Set<string>();
  private terms: Terms | undefined;
  private inDoubtScanner: InDoubtScanner | undefined;
  private firstConnectionAtMs: number | undefined;

  constructor(private readonly options: ParticipantOptions) {
    this.clock = options.clock ?? systemClock;
    this.errors = new BranchErrors(this.clock);
    const { database, metrics, logger } = options;
    this.executor = new BranchExecutor(database, this.handlers, this.clock, (error, branches) => {
      metrics.setsDivided.inc({});
      logger.warn({ err: error, branches }, 'a batch of branches failed, and runs again in parts');
    });
  }

  /** Call this for each action before the process listens, for example in `onModuleInit`. */
  register<Payload>(handler: BranchHandler<Payload>): void {
    this.handlers.add(handler);
    // All handlers of a process belong to one service, or to one database.
    this.terms ??= new Terms(this.options.database, handler.schema);
  }

  /**
   * Call this before the first message. It reads the current term, and starts the scanner for undecided
   * branches.
   */
  async start(sendToCoordinators: Tell): Promise<void> {
    const { first, all } = this.handlers;
    const { terms, inDoubtScanner } = this;
    if (first === undefined || terms === undefined || inDoubtScanner !== undefined)
      throw new Error(
        'A participant needs at least one handler, has all of them in one schema, and is started once',
      );
    await terms.remember();
    const { database, trace, logger } = this.options;
    const { clock } = this;
    const { threePhase } = this.executor;
    this.inDoubtScanner = new InDoubtScanner({
      database,
      handlers: [first, ...all.slice(1)],
      threePhase,
      terms,
      sendToCoordinators,
      firstConnectionAtMs: () => this.firstConnectionAtMs ?? Infinity,
      trace,
      logger,
      clock,
    });
    this.inDoubtScanner.start();
  }

  /** Call this when a coordinator opens a stream. Before the first connection, no 3PC branch decides by timeout. */
  noteCoordinatorConnected(): void {
    this.firstConnectionAtMs ??= this.clock.nowMs();
  }

  async stop(): Promise<void> {
    await this.inDoubtScanner?.stop();
  }

  get actions(): string[] {
    return this.handlers.all.map(({ action }) => action.name);
  }

  /** Undefined in a process with the handlers of several services. */
  get schema(): string | undefined {
    return this.handlers.first?.schema;
  }

  has(action: string): boolean {
    return this.handlers.get(action) !== undefined;
  }

  handler(action: string): BranchHandler {
    const handler = this.handlers.get(action);
    if (handler === undefined) throw new Error(`This participant has no action ${action}`);
    return handler;
  }

  /** No repair changes a branch while `findDoubts` returns a doubt. */
  guardRepairs(findDoubts: BranchRepairs['findServiceDoubts']): void {
    this.executor.repairs.findServiceDoubts = findDoubts;
  }

  /** Repairs a branch, and rolls the repair back. */
  rehearse(handler: BranchHandler, goal: BranchGoal): Promise<BranchRepair> {
    return this.executor.useRepairs((repairs) => repairs.run(handler, goal, true));
  }

  /** Repairs several branches in order, and rolls all repairs back. */
  rehearseSteps(...steps: Parameters<BranchRepairs['rehearse']>): Promise<BranchRepair[][]> {
    return this.executor.useRepairs((repairs) => repairs.rehearse(...steps));
  }

  /** Handles one message. Returns no reply if there is no response, and several if a fault repeats it. */
  async handle(request: BranchRequest): Promise<readonly BranchReply[]> {
    // A coordinator normally counts as connected when it opens its stream to this participant. The simulation opens
    // no streams, so a coordinator's first message counts too.
    this.noteCoordinatorConnected();
    if (request.phase === WirePhase.WAIT) {
      this.inDoubtScanner?.waitForCoordinator();
      return noReplies;
    }
    const task = this.taskOf(request);
    if (task === undefined) return [this.reject(request, `phase ${request.phase}`, 'invalid-message')];
    const { gid, branch, correlationId, sender, sentAtUs } = request;
    const { phase } = task;
    this.options.trace.received(gid, correlationId, { message: phase, branch, from: sender, sentAtUs });
    const hit = this.hit(phase, 'after-receive', request);
    if (hit === undefined) return this.handleOnce(request, task);
    const replies: BranchReply[] = [];
    for (let copies = await messageCopies(hit); copies > 0; copies -= 1)
      replies.push(...(await this.handleOnce(request, task)));
    return replies;
  }

  private async handleOnce(request: BranchRequest, task: Task): Promise<readonly BranchReply[]> {
    const { gid, branch } = request;
    const { phase, action = 'none' } = task;
    const message = `${gid}/${branch}/${phase}`;
    if (this.running.has(message)) return noReplies;
    this.running.add(message);
    const startedMs = this.clock.nowMs();
    let result = 'none';
    try {
      const { database } = this.options;
      const { epoch } = database.members;
      const answer = await this.perform(request, task);
      this.errors.remove(message);
      const reports = reportsPositions(database) && answer.type === 'done' && committing.has(phase);
      const position = reports ? await reportPosition(database, epoch) : undefined;
      result = answer.type === 'done' ? 'done' : answer.code;
      const hit = this.hit(phase, 'before-reply', request);
      if (hit === undefined) return [this.reply(request, phase, answer, position)];
      const copies = await messageCopies(hit);
      return Array.from({ length: copies }, () => this.reply(request, phase, answer, position));
    } catch (error) {
      this.options.logger.warn({ err: error, gid, branch, phase }, 'a protocol message was not answered');
      const about = { gid, action: task.handler.action.name, phase };
      if (!(error instanceof InjectedFault) && this.errors.add(message, about, error))
        this.options.trace.record(gid, request.correlationId, { kind: 'threw', message: phase, branch });
      return noReplies;
    } finally {
      this.running.delete(message);
      const seconds = (this.clock.nowMs() - startedMs) / 1_000;
      this.options.metrics.branches.observe({ action, phase, result }, seconds);
      const isOrder =
        beginning.has(phase) && task.initiator === undefined && (task.handler.action.countsAsOrder ?? true);
      const work = result === 'none' ? 'failure' : isOrder ? 'order' : 'other';
      this.options.metrics.traffic?.countWork(work, seconds * 1_000);
    }
  }

  /** Throws if the outcome is unknown, or if a fault requires it. */
  private async perform(request: BranchRequest, task: Task): Promise<Answer> {
    const { phase, handler, payload } = task;
    const accepted = this.terms?.accepts(request.term) ?? false;
    if (accepted !== true && !(await accepted)) return invalid('old-term');
    const before = this.hit(phase, 'before-log', request);
    if (before !== undefined) await before;
    let answer: Answer;
    try {
      answer = await this.executor.perform(task);
    } catch (error) {
      answer = answerIfRetired(error, phase);
    }
    if (answer.type !== 'invalid' && answer.did !== undefined) {
      const { gid, branch, correlationId } = request;
      const { did: state, batchSize = 1 } = answer;
      // A lane stands for the first action of its service, so a diagram names only the others.
      const action = this.handlers.isFirstOfSchema(handler) ? undefined : { action: handler.action.name };
      const what = {
        kind: 'did',
        branch,
        state,
        ...action,
        ...(batchSize > 1 && { setSize: batchSize }),
      } as const;
      this.options.trace.record(gid, correlationId, what);
    }
    // A repeated message counts too: the process that made the change may have crashed before this call.
    if (payload !== undefined && answer.type === 'done' && visible.has(phase)) handler.changed?.(payload);
    const after = this.hit(phase, 'after-log', request);
    if (after !== undefined) await after;
    return answer;
  }

  private reply(
    request: BranchRequest,
    phase: ParticipantPhase,
    answer: Answer,
    position?: string,
  ): BranchReply {
    if (answer.type === 'invalid') return this.reject(request, phase, answer.code);
    const said = answer.type === 'done' ? 'done' : `refused ${answer.code}`;
    const reply = this.wireReply(request, `${phase}: ${said}`, answer);
    return position === undefined ? reply : { ...reply, position };
  }

  /** A rejected message has no effect. */
  private reject(request: BranchRequest, message: string, code: InvalidCode): BranchReply {
    const { gid, branch, correlationId, sender } = request;
    this.options.logger.warn({ gid, branch, message, sender, code }, 'a protocol message was rejected');
    this.options.metrics.messagesRejected.inc({ code });
    this.options.trace.record(gid, correlationId, { kind: 'turned-away', message, from: sender, code });
    const reply = this.wireReply(request, `${message}: ${code}`, invalid(code));
    return code === 'old-term' ? { ...reply, knownTerm: this.terms?.highest } : reply;
  }

  private wireReply(request: BranchRequest, message: string, answer: Answer): BranchReply {
    const { gid, branch, phase, correlationId, sender } = request;
    const { trace } = this.options;
    const sentAtUs = trace.record(gid, correlationId, { kind: 'sent', message, branch, to: sender });
    const code = answer.type === 'done' ? '' : answer.code;
    const result = wireResult[answer.type];
    return { gid, branch, phase, result, code, sender: trace.process, sentAtUs, actions: [] };
  }

  /** Undefined if the message is invalid. A decision is valid with any payload, so that its transaction can end. */
  private taskOf(request: BranchRequest): Task | undefined {
    const message = validMessage(request);
    if (message === undefined) return undefined;
    const { phase, action } = message;
    const handler = action === undefined ? this.handlers.first : this.handlers.get(action.action);
    if (handler === undefined) return undefined;
    const parsed =
      action?.payload === undefined ? undefined : handler.action.payload.safeParse(action.payload);
    const payload = parsed?.data;
    if (payload === undefined && !decisions.has(phase)) {
      if (parsed?.error === undefined || !mayRefuseByFence(handler, phase)) return undefined;
      const about = { gid: request.gid, action: handler.action.name, issues: parsed.error.issues };
      this.options.logger.error(about, 'the payload of a branch does not match the schema of its action');
    }
    const { gid, branch, attempt, code } = request;
    return {
      key: { gid, branch },
      phase,
      handler,
      action: action?.action,
      initiator: action?.initiator,
      payload,
      attempt,
      code,
      checksBooks: request.checksBooks,
    };
  }

  /** Undefined, the usual case, if no fault delays the caller. */
  private hit(phase: ParticipantPhase, moment: Moment, request: BranchRequest): Promise<Hit> | undefined {
    const { service, failpoints } = this.options;
    if (service === undefined || isRepairPhase(phase)) return undefined;
    return failpoints.hit(`${service}.${phase}.${moment}`, request);
  }
}

/** A try that stores nothing leaves no trace in the fence, although another instance may have voted yes. */
function mayRefuseByFence({ reservations }: BranchHandler, phase: ParticipantPhase): boolean {
  return !isRepairPhase(phase) && (phase !== 'try' || reservations !== undefined);
}
