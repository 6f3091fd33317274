import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import { CustomerSession, defaultBalanceMinor, type NewOrder } from '#client/customer-session.js';
import { Failure } from '#client/failure.js';
import { codeOf, type Answer, type Call, type FrontDoorClient } from '#client/front-door-client.js';
import { waitFor } from '#client/wait-for.js';
import { accountSchema } from '#contract/account/schemas.js';
import { transferSchema } from '#contract/account/transfer-schemas.js';
import { isErrorCode } from '#contract/errors/codes.js';
import { productSchema } from '#contract/inventory/products.js';
import { orderPageSchema, orderSchema, type Order } from '#contract/order/schemas.js';
import { compareOrder, strong } from './books.js';
import type { Offer, Shelf } from './shelf.js';

/** The shop contradicts a shopper's books. */
export class WrongBooks extends Error {
  constructor(
    message: string,
    readonly orderId?: string,
  ) {
    super(message);
  }
}

export interface Visit {
  readonly shop: FrontDoorClient;
  readonly shelf: Shelf;
  /** An added service may refuse orders by rules that the shoppers do not know. */
  readonly hasAddedService: boolean;
  readonly stopped: AbortSignal;
  readonly noteFailure: (reason: string, tookMs: number) => void;
}

type Reply = Extract<Answer, { kind: 'answer' }>;

export const absentSku = 'absent-0';
const attemptTimeoutMs = 10_000;
/** For a request with all its retries. */
const requestTimeoutMs = 30_000;
/** A debit or a refund can become visible after the response. */
const bookingTimeoutMs = 15_000;
const retryPauseMs = 250;
const outcomeStatuses = [201, 409, 422];
/** The rejections that claim a fact, which the shopper can check. */
const factualCodes =
  /^(out-of-stock|insufficient-funds|balance-too-high|price-changed|unknown-(sku|account|receiver))$/;

/**
 * A customer who makes one purchase at a time, and so always knows the right balance and the right response. Each method
 * throws `WrongBooks` if the shop contradicts that knowledge, and `Failure` if a request never succeeds.
 */
export class Shopper {
  private readonly orderIds = new Set<string>();
  private latest: { readonly call: Call; readonly order: Order } | undefined;

  private constructor(
    private readonly visit: Visit,
    private readonly session: CustomerSession,
    private readonly id: string,
    public balanceMinor: number,
  ) {}

  static async open(visit: Visit, openingBalanceMinor = defaultBalanceMinor): Promise<Shopper> {
    const options = { name: 'shopper', openingBalanceMinor, setUpTimeoutMs: requestTimeoutMs };
    const session = await CustomerSession.open(visit.shop, options);
    return new Shopper(visit, session, session.customer.id, openingBalanceMinor);
  }

  async lookUp(sku: string): Promise<Offer> {
    const { body, servedBy } = await this.read(`/api/products/${encodeURIComponent(sku)}`);
    const offer = { ...productSchema.parse(body), servedBy };
    if (offer.sku !== sku) throw new WrongBooks(`${servedBy} showed ${offer.sku} instead of ${sku}`);
    this.visit.shelf.note(offer);
    return offer;
  }

  /** Places an order, and checks its content, its outcome, the balance and the stock. */
  async buy(asked: NewOrder): Promise<Order> {
    const known = asked.items.filter(({ sku }) => sku !== absentSku);
    const lines = await Promise.all(
      known.map(async (item) => ({ ...item, offer: await this.lookUp(item.sku) })),
    );
    const call = newPost('/api/orders', asked);
    const order = outcomeOf(await this.ask(call, outcomeStatuses), 'order', orderSchema);
    const { id, status, items } = order;
    const wrong = this.orderIds.has(id)
      ? `two purchases got the same order ${id}`
      : compareOrder(asked, order);
    if (wrong !== undefined) throw new WrongBooks(wrong, id);
    this.orderIds.add(id);
    this.latest = { call, order };
    const { shelf } = this.visit;
    const totalMinor = order.totalMinor ?? 0;
    if (order.code !== 'price-changed' || !lines.some(({ offer }) => shelf.hasNewPrice(offer)))
      this.checkOutcome('order', order, {
        'unknown-sku': known.length < asked.items.length,
        'out-of-stock': lines.some(({ offer, quantity }) => offer.available < quantity),
        'insufficient-funds': totalMinor > this.balanceMinor,
      });
    await this.book('order', order, -totalMinor);
    if (status !== 'CONFIRMED') return order;
    for (const [index, { sku, quantity, offer }] of lines.entries()) {
      const paidMinor = items.find((item) => item.sku === sku)?.priceMinor;
      if (index > 0 && paidMinor === offer.priceMinor) continue;
      const after = await this.lookUp(sku);
      if (paidMinor !== offer.priceMinor && after.priceMinor === offer.priceMinor && !shelf.arePricesChanging)
        throw new WrongBooks(
          `order ${id} charged ${paidMinor} for ${sku}, but the catalogue said ${offer.priceMinor}`,
          id,
        );
      const disagreement = shelf.compare(offer, quantity, after);
      if (disagreement !== undefined) throw new WrongBooks(disagreement);
    }
    return order;
  }

  /** Sends a transfer twice with one idempotency key, and checks both balances. */
  async pay(receiver: Shopper, amountMinor: number, protocol: string | undefined): Promise<void> {
    const call = newPost('/api/transfers', { toAccountId: receiver.id, amountMinor, protocol });
    const transfer = outcomeOf(await this.ask(call, outcomeStatuses), 'transfer', transferSchema);
    const again = outcomeOf(await this.ask(call, outcomeStatuses), 'transfer', transferSchema);
    if (again.id !== transfer.id)
      throw new WrongBooks(`a retry of transfer ${transfer.id} created ${again.id}`);
    this.checkOutcome('transfer', transfer, { 'insufficient-funds': amountMinor > this.balanceMinor });
    await this.book('transfer', transfer, -amountMinor);
    await receiver.book('transfer', transfer, amountMinor);
  }

  /** Checks that a retry, a read and the list all show the latest order as it was acknowledged. */
  async reviewOrder(): Promise<void> {
    if (this.latest === undefined) return;
    const { call, order } = this.latest;
    const retried = outcomeOf(await this.ask(call, outcomeStatuses), 'order', orderSchema);
    const shown = orderSchema.parse((await this.read(`/api/orders/${order.id}`)).body);
    const { items, total } = orderPageSchema.parse((await this.read('/api/orders?pageSize=20')).body);
    const describe = ({ id, status, totalMinor }: Order): string => `${id} (${status}, total ${totalMinor})`;
    for (const copy of [retried, shown, ...items.filter(({ id }) => id === order.id)]) {
      // The response can overtake the last write of the order.
      const isSame =
        describe(copy) === describe(order) || (copy.status === 'PENDING' && order.status === 'REJECTED');
      const changed = `order ${describe(order)} became ${describe(copy)} in a ${copy === retried ? 'retry' : 'read'}`;
      const wrong = isSame ? compareOrder(order, copy) : changed;
      if (wrong !== undefined) throw new WrongBooks(wrong, copy.id);
    }
    // An attempt that an overloaded shop has turned down can leave a rejected order.
    const foreign = items.find(({ id, status }) => status === 'CONFIRMED' && !this.orderIds.has(id));
    if (foreign !== undefined)
      throw new WrongBooks(`account ${this.id} lists order ${foreign.id}, which it never placed`, foreign.id);
    if (total < this.orderIds.size || !items.some(({ id }) => id === order.id))
      throw new WrongBooks(`account ${this.id} does not list all of its ${this.orderIds.size} orders`);
  }

  /** Sends requests that the shop must turn down. */
  async misbehave(other: Shopper, sku: string): Promise<void> {
    const expectRefusal = async (what: string, call: Call, status: number): Promise<void> => {
      const reply = await this.ask(call, [status, 200, 201, 409]);
      if (reply.status !== status)
        throw new WrongBooks(`${what} got status ${reply.status} instead of ${status}`);
    };
    await expectRefusal(
      'a negative quantity',
      newPost('/api/orders', { items: [{ sku, quantity: -1 }] }),
      400,
    );
    if (this.latest === undefined || other.latest === undefined) return;
    const { call, order } = this.latest;
    const items = order.items.map((item) => ({ sku: item.sku, quantity: item.quantity + 1 }));
    await expectRefusal(
      'a used key with other items',
      { ...call, body: { ...(call.body as NewOrder), items } },
      422,
    );
    for (const path of [`/api/accounts/${other.id}`, `/api/orders/${other.latest.order.id}`])
      await expectRefusal(`a stranger's read of ${path}`, { method: 'GET', path, headers: strong }, 403);
  }

  /** @param reasons for each code of a rejection, whether the shop has that reason to reject */
  private checkOutcome(noun: Noun, { id, status, code = '' }: Deal, reasons: Record<string, boolean>): void {
    const reason = Object.keys(reasons).find((one) => reasons[one]);
    if (status === 'CONFIRMED' && reason !== undefined)
      throw new WrongBooks(
        `${noun} ${id} was confirmed despite ${reason}`,
        noun === 'order' ? id : undefined,
      );
    const isOwnRule =
      code === 'prepared-transactions-off' || (this.visit.hasAddedService && !isErrorCode(code));
    if (status === 'CONFIRMED' || reasons[code] === true || isOwnRule) return;
    // Stock or price may have changed since the shopper looked, so one wrong rejection counts only as a failed request.
    this.visit.noteFailure(factualCodes.test(code) ? `wrong rejection: ${code}` : `409 ${code}`, 0);
  }

  /** Enters a deal into the books, and waits until the shop shows the resulting balance. */
  private async book(noun: Noun, { id, status }: Deal, changeMinor: number): Promise<void> {
    const [before, changed] = [this.balanceMinor, this.balanceMinor + changeMinor];
    const [expected, meanwhile] = status === 'CONFIRMED' ? [changed, before] : [before, changed];
    let shown = before;
    const hasSettled = async (): Promise<boolean> => {
      shown = accountSchema.parse((await this.read(`/api/accounts/${this.id}`)).body).balanceMinor;
      return shown === expected || shown !== meanwhile;
    };
    await waitFor(hasSettled, { timeoutMs: bookingTimeoutMs, intervalMs: retryPauseMs });
    const text = `the ${status} ${noun} ${id} changed a balance by ${shown - before} instead of ${expected - before}`;
    if (shown !== expected) throw new WrongBooks(text, noun === 'order' ? id : undefined);
    this.balanceMinor = expected;
  }

  private read(path: string): Promise<Reply> {
    return this.ask({ method: 'GET', path, headers: strong }, [200]);
  }

  /** Repeats a request until it gets one of `statuses`, and reports each failed attempt. */
  private async ask(call: Call, statuses: readonly number[]): Promise<Reply> {
    const deadlineMs = performance.now() + requestTimeoutMs;
    for (;;) {
      const sentAtMs = performance.now();
      const answer = await this.session.call({ ...call, timeoutMs: attemptTimeoutMs });
      if (answer.kind === 'answer' && statuses.includes(answer.status)) return answer;
      const status =
        answer.kind === 'answer' ? answer.status : (/^\d{3}|timeout/.exec(answer.reason)?.[0] ?? 'lost');
      const reason = `${status} ${codeOf(answer) ?? ''}`.trim();
      this.visit.noteFailure(reason, performance.now() - sentAtMs);
      // At stages 8 and 9, only a retry completes a pending order.
      if (performance.now() > deadlineMs || (this.visit.stopped.aborted && status !== 202))
        throw new Failure(reason);
      await delay(retryPauseMs);
    }
  }
}

type Noun = 'order' | 'transfer';
type Deal = Pick<Order, 'id' | 'status' | 'code'>;

function newPost(path: string, body: object): Call {
  return { method: 'POST', path, body, headers: { 'idempotency-key': randomUUID() } };
}

/** Returns the order or transfer of a response. The problem of a rejection contains it under the name `noun`. */
function outcomeOf<T extends Deal>(reply: Reply, noun: Noun, schema: z.ZodType<T>): T {
  const { status, body, servedBy } = reply;
  const { data } = schema.safeParse(status === 201 ? body : z.looseObject({}).parse(body)[noun]);
  const expected = status === 201 ? 'CONFIRMED' : 'REJECTED';
  if (data?.status === expected) return data;
  throw new WrongBooks(`${servedBy} answered ${codeOf(reply) ?? status} without a valid ${expected} ${noun}`);
}
