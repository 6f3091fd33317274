import { randomUUID } from 'node:crypto';
import { describeReply, type Connection, type Reply } from './connection.js';

export interface Account {
  readonly id: string;
  readonly connection: Connection;
  /** The balance and the number of orders when the customer's records began. The audit counts from these values. */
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
 * - UNKNOWN: no response has returned the id of the order or transfer yet, so the shop may or may not have stored it.
 * - PENDING: the shop has returned the id, but no outcome yet.
 * - CONFIRMED, REJECTED: the shop has acknowledged this outcome.
 * - REFUSED: the shop has answered with 409 or 422, and has stored nothing.
 */
export type DealStatus = 'UNKNOWN' | 'PENDING' | 'CONFIRMED' | 'REJECTED' | 'REFUSED';

/**
 * A deal is one order or one transfer, with its idempotency key and every response that the shop has sent for it. A
 * deal is "open" while its status is UNKNOWN or PENDING.
 */
export class Deal {
  readonly key = randomUUID();
  readonly answers: Reply[] = [];
  status: DealStatus = 'UNKNOWN';
  /** The URL path of the order or transfer, from the Location header. */
  path: string | undefined;
  /** True while the latest response to a POST is a 202. The client's rule allows polling only then. */
  mayPoll = false;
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

  /** The latest response. Once the deal is no longer open, this response contains the outcome. */
  get answer(): Reply | undefined {
    return this.answers.at(-1);
  }

  /** Sends the request with the deal's idempotency key. It neither records the response nor changes `status`. */
  post(send: 'send' | 'insist'): Promise<Reply> {
    const { kind, body, key } = this;
    return this.payer.connection[send]({ path: `/api/${kind}s`, body, headers: { 'idempotency-key': key } });
  }

  /** Makes one attempt to place the deal, and never throws. */
  async attempt(): Promise<this> {
    const reply = await this.post('send');
    this.answers.push(reply);
    this.mayPoll = reply.status === 202;
    if (reply.status !== 202 && !endsDeal(reply)) return this;
    this.path = reply.location ?? this.path;
    this.moveTo(statusOfPost(reply));
    return this;
  }

  /** Reads the status of a pending deal once. Unlike a retry, a read does not help the shop to finish the deal. */
  async poll(headers: Readonly<Record<string, string>>): Promise<void> {
    const reply = await this.payer.connection.send({ path: this.path ?? '', headers });
    this.answers.push(reply);
    const { status, code } = reply.body;
    // After a 404, a failover has lost the deal, or a replica does not have it yet. After `too-many-orders`, the key is
    // free again, and a retry may have used it since. In all cases, a retry is safe.
    if (reply.status === 404 || code === 'too-many-orders') this.mayPoll = false;
    else if (status === 'CONFIRMED' || status === 'REJECTED') this.moveTo(status);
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

/** The client's rule: only these responses to a POST end a deal. After every other response, the key is used again. */
export function endsDeal({ status }: Pick<Reply, 'status'>): boolean {
  return status === 201 || status === 409 || status === 422;
}

/** Returns the deal status for a response to a POST that is a 202, or that ends the deal. */
export function statusOfPost({ status, code, location }: Reply): DealStatus {
  if (status === 202) return location === undefined ? 'UNKNOWN' : 'PENDING';
  if (location === undefined || code === 'idempotency-key-reused') return 'REFUSED';
  return status === 201 ? 'CONFIRMED' : 'REJECTED';
}
