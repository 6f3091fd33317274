import { randomUUID } from 'node:crypto';
import { isSessionLost } from '#client/session-client.js';
import {
  type Answer,
  Customer,
  type Item,
  type Order,
  orderSchema,
  type Product,
} from '../e2e/shop-client.js';
import { waitUntil } from '../e2e/wait-until.js';

/** Everything is decided and known within this time after the last fault. */
export const FINAL_DEADLINE_MS = 20_000;

export interface StreamPlan {
  readonly products: readonly Product[];
  /** Taken in turn. */
  readonly protocols?: readonly string[];
  /** Unknown product in one of ten orders, which inventory rejects. */
  readonly soldOut?: string;
  readonly finalDeadlineMs?: number;
  /** Orders that are polled at once; default: all. A customer's session allows 32 requests in parallel. */
  readonly maxPolled?: number;
}

const OPENING_BALANCE_MINOR = 10_000_000;
/** Less than anything costs. */
const POOR_MINOR = 1;
/** Number of customers, who each have one order in flight. */
const CUSTOMERS = 6;

/** Opening balance of each customer. */
export type Balances = ReadonlyMap<Customer, number>;

interface Attempt {
  customer: Customer;
  key: string;
  order: { items: { sku: string; quantity: number }[]; protocol: string };
  /** Undefined after a timeout: the outcome is unknown. */
  answer: Answer | undefined;
}

/** What a customer knows of an order. */
export interface Receipt {
  readonly accountId: string;
  readonly key: string;
  readonly items: readonly Item[];
  readonly order: Order;
}

/** Limited stream of orders that continues during failures, and records the responses. */
export class OrderStream {
  readonly #attempts: Attempt[] = [];
  readonly #customers: Customer[];
  private readonly plan: Required<StreamPlan>;

  constructor(
    private readonly balancesBefore: Balances,
    plan: StreamPlan,
  ) {
    this.#customers = [...balancesBefore.keys()];
    this.plan = {
      protocols: ['saga', 'tcc', '2pc'],
      soldOut: '',
      finalDeadlineMs: FINAL_DEADLINE_MS,
      maxPolled: Infinity,
      ...plan,
    };
  }

  static async open(baseUrl: string, plan: StreamPlan): Promise<OrderStream> {
    return new OrderStream(await OrderStream.newCustomers(baseUrl), plan);
  }

  /** One customer has little money, so that some orders must be undone midway. */
  static async newCustomers(baseUrl: string): Promise<Balances> {
    const balances = [...Array.from({ length: CUSTOMERS - 1 }, () => OPENING_BALANCE_MINOR), POOR_MINOR];
    const customers = await Promise.all(
      balances.map(async (balance) => [await Customer.open(baseUrl, balance), balance] as const),
    );
    return new Map(customers);
  }

  /** Places `count` orders, the protocols in turn; calls `onPlaced` after each with the number of orders placed. */
  async place(count: number, onPlaced: (placed: number) => void): Promise<void> {
    let started = 0;
    let placed = 0;
    const worker = async (): Promise<void> => {
      while (started < count) {
        const attempt = this.#newAttempt(started++);
        this.#attempts.push(attempt);
        attempt.answer = await send(attempt);
        onPlaced(++placed);
      }
    };
    await Promise.all(this.#customers.map(worker));
  }

  /** Customers and products rotate, so that some orders conflict. */
  #newAttempt(index: number): Attempt {
    const customer = this.#customers[index % this.#customers.length];
    const { products, protocols, soldOut } = this.plan;
    const one = products[index % products.length];
    const other = products[(index + 1) % products.length];
    if (customer === undefined || one === undefined || other === undefined) {
      throw new Error('a stream of orders needs customers and products');
    }
    const skus = soldOut !== '' && index % 10 === 7 ? [soldOut] : [one.sku, other.sku];
    const items = skus.map((sku) => ({ sku, quantity: 1 }));
    const protocol = protocols[Math.floor(index / this.#customers.length) % protocols.length] ?? '';
    return { customer, key: randomUUID(), order: { items, protocol }, answer: undefined };
  }

  get lostAnswers(): number {
    return this.#attempts.filter((attempt) => attempt.answer === undefined).length;
  }

  /** Polls every known order until it has ended, and retries those without a response. */
  async settle(): Promise<Order[]> {
    const { maxPolled, finalDeadlineMs } = this.plan;
    const orders: Order[] = [];
    while (orders.length < this.#attempts.length) {
      const next = this.#attempts.slice(orders.length, orders.length + maxPolled);
      orders.push(...(await Promise.all(next.map((attempt) => settleAttempt(attempt, finalDeadlineMs)))));
    }
    return orders;
  }

  /** The final orders with their customers and keys, as the customers know them. */
  async receipts(): Promise<Receipt[]> {
    const orders = await this.settle();
    return this.#attempts.map(({ customer, key, order: { items } }, index) => ({
      accountId: customer.accountId,
      key,
      items,
      order: orders[index] as Order,
    }));
  }

  /** Balance of each customer, and the expected one after the confirmed orders. */
  async balances(): Promise<{ expected: number[]; actual: number[] }> {
    const orders = await Promise.all(
      this.#attempts.map((attempt) => settleAttempt(attempt, this.plan.finalDeadlineMs)),
    );
    const expected = this.#customers.map((customer) => {
      const spent = orders.filter(
        (order, index) => this.#attempts[index]?.customer === customer && order.status === 'CONFIRMED',
      );
      const opening = this.balancesBefore.get(customer) ?? 0;
      return opening - spent.reduce((sum, order) => sum + (order.totalMinor ?? 0), 0);
    });
    return {
      expected,
      actual: await Promise.all(this.#customers.map((customer) => customer.balanceMinor())),
    };
  }
}

async function send({ customer, order, key }: Attempt): Promise<Answer | undefined> {
  try {
    const answer = await customer.postOrder(order, key);
    // The request had no effect, and the next one starts a new session.
    if (isSessionLost(answer.body)) return undefined;
    // The outcome is unknown after a 5xx response, as after a timeout. Status 429 asks for a retry.
    return answer.status < 500 && answer.status !== 429 ? answer : undefined;
  } catch {
    return undefined;
  }
}

async function settleAttempt(attempt: Attempt, deadlineMs: number): Promise<Order> {
  const location = attempt.answer?.headers.get('location');
  return typeof location === 'string'
    ? watch(attempt.customer, location, deadlineMs)
    : askAgain(attempt, deadlineMs);
}

async function watch(customer: Customer, location: string, deadlineMs: number): Promise<Order> {
  let last = 'nothing';
  return waitUntil(
    `a final state of ${location}`,
    deadlineMs,
    async () => {
      const answer = await customer.get(location).catch(() => undefined);
      last = `${answer?.status} ${answer?.text}`;
      if (answer?.status !== 200) return undefined;
      const order = orderSchema.parse(answer.body);
      return order.status === 'PENDING' ? undefined : order;
    },
    () => `The last answer was ${last}`,
  );
}

async function askAgain(attempt: Attempt, deadlineMs: number): Promise<Order> {
  let last = 'nothing';
  const answer = await waitUntil(
    `a final answer under the key ${attempt.key}`,
    deadlineMs,
    async () => {
      const again = await send(attempt);
      last = `${again?.status} ${again?.text}`;
      return again === undefined || again.status === 202 ? undefined : again;
    },
    () => `The last answer was ${last}`,
  );
  attempt.answer = answer;
  const location = answer.headers.get('location');
  if (location === null)
    throw new Error(`no order under the key ${attempt.key}: ${answer.status} ${answer.text}`);
  return watch(attempt.customer, location, deadlineMs);
}
