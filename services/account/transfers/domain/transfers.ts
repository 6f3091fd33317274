import type { CommitProtocolName } from '#protocols/commit/catalogue.js';

export interface NewTransfer {
  /** A UUIDv7. It is also the gid of the transfer's transaction. */
  readonly id: string;
  readonly fromAccountId: string;
  readonly toAccountId: string;
  readonly amountMinor: number;
  readonly idempotencyKey: string;
  readonly askedProtocol: CommitProtocolName;
  /** `local`: one ACID transaction, in stages without a coordinator. */
  readonly protocol: CommitProtocolName | 'local';
}

export interface Transfer extends NewTransfer {
  readonly status: 'PENDING' | 'CONFIRMED' | 'REJECTED';
  /** Reason for a rejection. */
  readonly code?: string;
  readonly createdAt: string;
}

/** Port of the transfer storage. */
export interface Transfers {
  byKey(fromAccountId: string, idempotencyKey: string): Promise<Transfer | undefined>;
}

/** Executes transfers: through the coordinator if there is one, otherwise in one local transaction. */
export abstract class TransferExecution {
  /** The protocol that is stored with a transfer, if the client requests `asked`. */
  abstract protocolOf(asked: CommitProtocolName): Transfer['protocol'];
  /**
   * Stores the transfer and executes it. It is still PENDING if its outcome is unknown at `deadlineAtMs` (epoch
   * milliseconds). `duplicate`: no effect, since the sender has used the idempotency key before.
   */
  abstract start(transfer: NewTransfer, deadlineAtMs: number): Promise<Transfer | 'duplicate'>;
  /** Continues a PENDING transfer. */
  abstract resume(transfer: Transfer, deadlineAtMs: number): Promise<Transfer>;
}
