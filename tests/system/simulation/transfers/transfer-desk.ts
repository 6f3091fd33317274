import { CoordinatedTransfers } from '#services/account/transfers/adapters/coordinated-transfers.js';
import { deposit, withdraw } from '#services/account/transfers/adapters/handlers.js';
import { PostgresTransfers } from '#services/account/transfers/adapters/transfers.js';
import {
  SendTransfer,
  type SendTransferResult,
  type TransferRequest,
} from '#services/account/transfers/domain/send-transfer.js';
import { ResumeLoop } from '#transactions/client/resume-loop.js';
import { ProcessLife } from '../kernel/process-life.js';
import type { SimulatedProcess } from '../kernel/simulated-process.js';
import type { World } from '../kernel/world.js';
import { WatchedRequest, type NoEffectPromises } from '../invariants/no-effect-promises.js';
import { newCoordinatorClient } from '../shop/coordinator-calls.js';
import type { CoordinatorProcess } from '../shop/coordinator-process.js';
import { newLog } from '../shop/observation.js';
import { ParticipantConnection } from '../shop/participant-connection.js';
import type { ParticipantService } from '../shop/participant-process.js';
import type { AccountDatabase } from './account-database.js';

const deadlineMs = 2_000;

export function accountService(database: AccountDatabase): ParticipantService {
  return { name: 'account', handlers: [withdraw, deposit], tables: database };
}

type Send = (request: TransferRequest, deadlineAtMs: number) => Promise<SendTransferResult>;

interface DeskParts {
  readonly world: World;
  readonly database: AccountDatabase;
  readonly coordinators: readonly CoordinatorProcess[];
  readonly newId: () => string;
  readonly promises: NoEffectPromises;
}

/** The part of the account service that begins and resumes transfers. */
export class TransferDesk {
  private running: { send: Send; connection: ParticipantConnection } | undefined;

  constructor(
    readonly process: SimulatedProcess,
    { world, database, coordinators, newId, promises }: DeskParts,
  ) {
    process.whenStarted.push(() => {
      const life = new ProcessLife(world, process);
      const connection = new ParticipantConnection(life, database);
      const transfers = new PostgresTransfers(connection);
      const coordinator = newCoordinatorClient(life, coordinators);
      const execution = new CoordinatedTransfers(transfers, coordinator, connection.members);
      new ResumeLoop(execution, newLog(life), life).start();
      const send: Send = (request, deadlineAtMs) => {
        const watched = new WatchedRequest();
        const sendTransfer = new SendTransfer(transfers, watched.watch(execution), watched.ids(newId));
        return promises.note(watched, sendTransfer.send(request, deadlineAtMs));
      };
      this.running = { connection, send };
    });
    process.whenCrashed.push(() => {
      this.running?.connection.crash();
      this.running = undefined;
    });
  }

  /** After an error the sender learns nothing, and asks again. */
  send(request: TransferRequest, answer: (result: SendTransferResult) => void): void {
    if (this.running === undefined) return;
    const { life } = this.running.connection;
    this.running.send(request, life.nowMs() + deadlineMs).then(
      (result) => life.act(() => answer(result)),
      (error: unknown) => newLog(life).warn({ err: error }, 'a request failed'),
    );
  }
}
