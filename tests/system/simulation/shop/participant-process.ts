import {
  BranchReply_Result as Result,
  type BranchReply,
  type BranchRequest,
} from '#generated/tristate/participant/v1/participant.js';
import { toPhase } from '#transactions/participant/branch-message.js';
import { Participant } from '#transactions/participant/participant.js';
import type { BranchHandler } from '#transactions/participant/branch-handler.js';
import { debitAccount } from '#services/account/adapters/debit-account.js';
import { reserveStock } from '#services/inventory/adapters/reserve-stock.js';
import { confirmOrder } from '#services/order/adapters/confirm-order.js';
import { ProcessLife } from '../kernel/process-life.js';
import { SimulatedProcess } from '../kernel/simulated-process.js';
import type { World } from '../kernel/world.js';
import type { Watch } from './branch-state.js';
import { newLog, newTrace, noMetric } from './observation.js';
import { branchNames, indexOfGid } from './orders-to-place.js';
import { ParticipantConnection, type TransactionalTables } from './participant-connection.js';
import type { ParticipantDatabase } from './participant-database.js';
import { SimulatedFailpoints } from './simulated-failpoints.js';

export interface ParticipantService {
  readonly name: string;
  readonly handlers: readonly BranchHandler[];
  readonly tables: TransactionalTables;
  /** Checks the responses. Every branch must then have a service of its own. */
  readonly watch?: Watch;
}

const handlersOfOrder: readonly BranchHandler[] = [reserveStock(() => undefined), debitAccount, confirmOrder];

/** The service that has this branch of an order. */
export function serviceOf(tables: ParticipantDatabase, watch: Watch): ParticipantService {
  const { branch } = tables;
  return {
    name: branchNames[branch] ?? '',
    handlers: [handlersOfOrder[branch] ?? confirmOrder],
    tables,
    watch,
  };
}

/** Sends a message to every coordinator with an open stream. */
export type SendToCoordinators = (from: ParticipantProcess, reply: BranchReply) => void;

/** The shop's participant in a simulated process. */
export class ParticipantProcess {
  readonly process: SimulatedProcess;
  private participant: Participant | undefined;
  private connection: ParticipantConnection | undefined;
  /** The highest term that this process has followed. */
  private followedTerm = 0;

  constructor(
    private readonly world: World,
    private readonly service: ParticipantService,
    name: string,
    private readonly sendToCoordinators: SendToCoordinators,
  ) {
    this.process = new SimulatedProcess(name);
    this.process.whenStarted.push(() => this.start());
    this.process.whenCrashed.push(() => this.end());
    world.add(this.process);
  }

  receive(request: BranchRequest, reply: (reply: BranchReply) => void): void {
    const { participant, followedTerm } = this;
    if (participant === undefined) return;
    const life = new ProcessLife(this.world, this.process);
    void participant.handle(request).then((replies) => {
      for (const one of replies)
        life.act(() => {
          this.check(request, one, followedTerm);
          reply(one);
        });
    });
  }

  private check(request: BranchRequest, { result }: BranchReply, followedTerm: number): void {
    if (result === Result.INVALID) return;
    const { branch } = request;
    const { watch } = this.service;
    watch?.termUsed(branch, request.term, followedTerm);
    this.followedTerm = Math.max(this.followedTerm, request.term);
    const phase = toPhase(request.phase);
    if (result === Result.DONE && (phase === 'cancel' || phase === 'abort'))
      watch?.undoneAnswered(branch, indexOfGid(request.gid));
  }

  private start(): void {
    const life = new ProcessLife(this.world, this.process);
    const { name, handlers, tables } = this.service;
    const database = new ParticipantConnection(life, tables);
    const participant = new Participant({
      service: name,
      database,
      metrics: { branches: noMetric, messagesRejected: noMetric, setsDivided: noMetric },
      logger: newLog(life),
      failpoints: new SimulatedFailpoints(life),
      trace: newTrace(life),
      clock: life,
    });
    for (const handler of handlers) participant.register(handler);
    this.connection = database;
    const send = (reply: BranchReply): number => {
      life.act(() => this.sendToCoordinators(this, reply));
      return 1;
    };
    void this.listen(participant, send, life);
  }

  /** The process takes messages after its start. It starts again if its database does not respond. */
  private async listen(
    participant: Participant,
    send: (reply: BranchReply) => number,
    life: ProcessLife,
  ): Promise<void> {
    for (;;) {
      try {
        await participant.start(send);
        if (!life.isOver) this.participant = participant;
        return;
      } catch {
        await new Promise<void>((resolve) => life.after(startAgainMs, resolve));
      }
    }
  }

  private end(): void {
    this.connection?.crash();
    this.participant = undefined;
    this.followedTerm = 0;
  }
}

const startAgainMs = 50;
