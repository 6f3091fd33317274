import type { Members } from '#database/postgres/members.js';
import { commitProtocols, type CommitProtocolName } from '#protocols/commit/catalogue.js';
import type { CoordinatorClient, TransactionRequest } from '#transactions/client/coordinator-client.js';
import type { Resumable } from '#transactions/client/resume-loop.js';
import { branchesOf } from '../domain/branches.js';
import type { NewTransfer, Transfer, TransferExecution } from '../domain/transfers.js';
import type { PostgresTransfers } from './transfers.js';

/** Stores a transfer as PENDING, and lets the coordinator run its transaction. */
export class CoordinatedTransfers implements TransferExecution, Resumable<Transfer> {
  constructor(
    private readonly transfers: PostgresTransfers,
    private readonly coordinator: CoordinatorClient,
    private readonly members: Pick<Members, 'epoch'>,
  ) {}

  protocolOf(asked: CommitProtocolName): CommitProtocolName {
    return asked;
  }

  async start(transfer: NewTransfer, deadlineAtMs: number): Promise<Transfer | 'duplicate'> {
    const { epoch } = this.members;
    const added = await this.transfers.add(transfer);
    if (added === 'duplicate' || added.status !== 'PENDING') return added;
    return this.execute(added, { resumed: false, epoch }, deadlineAtMs);
  }

  resume(transfer: Transfer, deadlineAtMs: number): Promise<Transfer> {
    return this.execute(transfer, { resumed: true, epoch: this.members.epoch }, deadlineAtMs);
  }

  unfinished(olderThanMs: number, limit: number): Promise<Transfer[]> {
    return this.transfers.unfinished(olderThanMs, limit);
  }

  private async execute(
    transfer: Transfer,
    attempt: Pick<TransactionRequest, 'resumed' | 'epoch'>,
    deadlineAtMs: number,
  ): Promise<Transfer> {
    const { id: gid, askedProtocol: protocol } = transfer;
    const branches = branchesOf(transfer, commitProtocols[protocol].prepares);
    const result = await this.coordinator.execute({ gid, protocol, branches, ...attempt }, deadlineAtMs);
    if (result.outcome === 'unknown') return transfer;
    return this.transfers.end(gid, result.outcome === 'aborted' ? result.code : undefined);
  }
}
