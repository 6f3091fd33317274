import { overloadedCode } from '#protocols/commit/messages.js';
import { newGid } from '#transactions/branches/new-gid.js';
import type { NewTransfer, Transfer, TransferExecution, Transfers } from './transfers.js';

export interface TransferRequest extends Omit<NewTransfer, 'id' | 'protocol'> {
  /** True if the client has named no protocol. The default can change between a request and its retry. */
  readonly isDefaultProtocol: boolean;
}

export type SendTransferResult =
  /** The transfer has one of the three states. */
  | { result: 'sent'; transfer: Transfer }
  | { result: 'own-account' }
  /** The key belongs to a different request. */
  | { result: 'key-reused' }
  /** No effect. The client may use the key again. */
  | { result: 'overloaded' };

/** Sends money to another account, once for each idempotency key. */
export class SendTransfer {
  constructor(
    private readonly transfers: Transfers,
    private readonly execution: TransferExecution,
    private readonly newId: () => string = newGid,
  ) {}

  /** Responds by `deadlineAtMs` (epoch milliseconds), if necessary with a PENDING transfer. */
  async send(request: TransferRequest, deadlineAtMs: number): Promise<SendTransferResult> {
    const { fromAccountId, toAccountId, idempotencyKey, askedProtocol } = request;
    if (toAccountId === fromAccountId) return { result: 'own-account' };
    // Read first: an insert under a used key would wait for a prepared deposit, which has locked that row.
    let known = await this.transfers.byKey(fromAccountId, idempotencyKey);
    if (known === undefined) {
      const transfer = { ...request, id: this.newId(), protocol: this.execution.protocolOf(askedProtocol) };
      const started = await this.execution.start(transfer, deadlineAtMs);
      if (started !== 'duplicate') return resultOf(started);
      known = await this.transfers.byKey(fromAccountId, idempotencyKey);
    }
    // A full coordinator has refused the transfer with this key in the meantime, which has released the key.
    if (known === undefined) return { result: 'overloaded' };
    if (!isRetryOf(known, request)) return { result: 'key-reused' };
    return resultOf(known.status === 'PENDING' ? await this.execution.resume(known, deadlineAtMs) : known);
  }
}

function isRetryOf(known: Transfer, request: TransferRequest): boolean {
  return (
    known.toAccountId === request.toAccountId &&
    known.amountMinor === request.amountMinor &&
    (request.isDefaultProtocol || known.askedProtocol === request.askedProtocol)
  );
}

function resultOf(transfer: Transfer): SendTransferResult {
  return transfer.code === overloadedCode ? { result: 'overloaded' } : { result: 'sent', transfer };
}
