import { randomUUID } from 'node:crypto';
import { asksForRetry, describeReply, type Connection, type Reply } from './connection.js';

export interface Account {
  readonly id: string;
  readonly connection: Connection;
  /** The balance and the number of orders when the books were opened. */
  opening: { readonly balanceMinor: number; readonly orders: number };
}

export interface OrderBody {
  readonly items: readonly { readonly sku: string; readonly quantity: number }[];
  readonly protocol?: string | undefined;
}

export interface TransferBody {
  readonly toAccountId: string;
  readonly amountMinor: number;
  readonly protocol?: string | undefined;
}

/**
 * UNKNOWN: no answer has named the deal yet. PENDING: the shop has named it, without an outcome. CONFIRMED and REJECTED:
 * the acknowledged outcomes. REFUSED: the shop has turned the request down for good, and has stored nothing.
 */
export type DealStatus = 'UNKNOWN' | 'PENDING' | 'CONFIRMED' | 'REJECTED' | 'REFUSED';

/** An order or a transfer under one idempotency key, with all that the shop has said about it. */
export class Deal {
  readonly key = randomUUID();
  readonly answers: Reply[] = [];
  status: DealStatus = 'UNKNOWN';
  /** Where the shop shows the deal. */
  path: string | undefined;
  readonly startedAtMs = performance.now();
  /** When the outcome became known. */
  endedAtMs = Number.NaN;

  constructor(
    readonly payer: Account,
    public body: OrderBody | TransferBody,
  ) {}

  get kind(): 'order' | 'transfer' {
    return 'items' in this.body ? 'order' : 'transfer';
  }

  get id(): string | undefined {
    return this.path?.split('/').at(-1);
  }

  get isOpen(): boolean {
    return this.status === 'UNKNOWN' || this.status === 'PENDING';
  }

  /** The latest answer. It has the outcome once the deal is no longer open. */
  get answer(): Reply | undefined {
    return this.answers.at(-1);
  }

  /** Sends the request under its key, and records nothing. */
  post(send: 'send' | 'insist'): Promise<Reply> {
    const { kind, body, key } = this;
    return this.payer.connection[send]({ path: `/api/${kind}s`, body, headers: { 'idempotency-key': key } });
  }

  /** Makes one attempt to place the deal, and never throws. */
  async attempt(): Promise<this> {
    const reply = await this.post('send');
    this.answers.push(reply);
    if (asksForRetry(reply)) return this;
    this.path = reply.location ?? this.path;
    this.moveTo(statusOfPost(reply));
    return this;
  }

  /** Reads the status of a pending deal once. Unlike a retry, a read does not help the shop to finish the deal. */
  async poll(headers: Readonly<Record<string, string>>): Promise<void> {
    const reply = await this.payer.connection.send({ path: this.path ?? '', headers });
    this.answers.push(reply);
    const { status } = reply.body;
    if (status === 'CONFIRMED' || status === 'REJECTED') this.moveTo(status);
  }

  toString(): string {
    const answers = [...new Set(this.answers.map(describeReply))].join(', ');
    return `${this.kind} ${this.id ?? `with the key ${this.key}`} (${this.body.protocol ?? 'default protocol'}; ${answers})`;
  }

  private moveTo(status: DealStatus): void {
    this.status = status;
    if (!this.isOpen) this.endedAtMs = performance.now();
  }
}

/** The status that a final response to a POST reports. */
export function statusOfPost({ status, code, location }: Reply): DealStatus {
  if (status === 202) return location === undefined ? 'UNKNOWN' : 'PENDING';
  if (location === undefined || code === 'idempotency-key-reused') return 'REFUSED';
  return status === 201 ? 'CONFIRMED' : 'REJECTED';
}
