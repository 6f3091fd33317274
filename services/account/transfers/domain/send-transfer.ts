import { newGid } from '#transactions/branches/new-gid.js';
import { beginOnce } from '#transactions/initiator/initiator.js';
import type { NewTransfer, Transfer, TransferExecution, Transfers } from './transfers.js';

export interface TransferRequest extends Omit<NewTransfer, 'id' | 'protocol'> {
  /** True if the client has named no protocol. The default can change between a request and its retry. */
  readonly isDefaultProtocol: boolean;
  /** True if the client may repeat a transfer with this protocol, but may not begin one. */
  readonly isRetryOnly?: boolean;
}

export type SendTransferResult =
  /** The transfer has one of the three states. */
  | { result: 'sent'; transfer: Transfer }
  | { result: 'own-account' }
  /** No effect: the key is new, and the request may only be a retry. */
  | { result: 'not-allowed' }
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
    const { transfers, execution } = this;
    const protocol = execution.protocolOf(askedProtocol);
    const begun = await beginOnce({
      isRetryOnly: request.isRetryOnly === true,
      find: () => transfers.byKey(fromAccountId, idempotencyKey),
      isRetryOf: (known) => isRetryOf(known, request),
      start: () => execution.start({ ...request, id: this.newId(), protocol }, deadlineAtMs),
      resume: (known) => execution.resume(known, deadlineAtMs),
    });
    return begun.result === 'begun' ? { result: 'sent', transfer: begun.intent } : begun;
  }
}

function isRetryOf(known: Transfer, request: TransferRequest): boolean {
  return (
    known.toAccountId === request.toAccountId &&
    known.amountMinor === request.amountMinor &&
    (request.isDefaultProtocol || known.askedProtocol === request.askedProtocol)
  );
}
