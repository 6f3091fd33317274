import type { Members } from '#database/postgres/members.js';
import type { CommitProtocolName } from '#protocols/commit/catalogue.js';
import { builtInInitiator, type CoordinatorClient } from '#transactions/client/coordinator-client.js';
import type { Resumable } from '#transactions/client/resume-loop.js';
import { Initiator } from '#transactions/initiator/initiator.js';
import type { NewTransfer, Transfer, TransferExecution } from '../domain/transfers.js';
import type { PostgresTransfers } from './transfers.js';

/** Stores a transfer as PENDING, and lets the coordinator run its transaction. */
export class CoordinatedTransfers
  extends Initiator<NewTransfer, Transfer>
  implements TransferExecution, Resumable<Transfer>
{
  constructor(
    private readonly transfers: PostgresTransfers,
    coordinator: CoordinatorClient,
    members: Pick<Members, 'epoch'>,
  ) {
    super(transfers, { name: builtInInitiator, coordinator, members });
  }

  protocolOf(asked: CommitProtocolName): CommitProtocolName {
    return asked;
  }

  unfinished(olderThanMs: number, limit: number): Promise<Transfer[]> {
    return this.transfers.unfinished(olderThanMs, limit);
  }
}
