import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import { CustomerSession } from '#client/customer-session.js';
import { FrontDoorClient, type ShopResponse } from '#client/front-door-client.js';
import type { Account } from '#client/open-account.js';
import { SessionClient } from '#client/session-client.js';

/**
 * Types of the public contract that scripts rely on. They duplicate the contract package on purpose: a test
 * with the schemas of the services would accept any change of them.
 */
export const accountSchema = z.object({ id: z.uuid(), owner: z.string(), balanceMinor: z.int() });
export const productSchema = z.object({
  sku: z.string().min(1),
  name: z.string().min(1),
  priceMinor: z.int().positive(),
  available: z.int().nonnegative(),
});
export const productPageSchema = z.object({
  items: z.array(productSchema),
  page: z.int(),
  pageSize: z.int(),
  total: z.int(),
});
export const orderSchema = z.object({
  id: z.uuid(),
  status: z.enum(['CONFIRMED', 'REJECTED', 'PENDING']),
  protocol: z.string(),
  items: z.array(z.object({ sku: z.string(), quantity: z.int() })),
  /** Null where the price was never known: an order of an unknown product. */
  totalMinor: z.int().nonnegative().nullable(),
  code: z.string().nullish(),
});
export const problemSchema = z.object({
  type: z.string().min(1),
  title: z.string().min(1),
  status: z.int(),
  code: z.string().regex(/^[a-z0-9]+(-[a-z0-9]+)*$/),
  detail: z.string().optional(),
  errors: z.array(z.object({ field: z.string(), message: z.string() })).optional(),
});

export type Product = z.infer<typeof productSchema>;
export type Order = z.infer<typeof orderSchema>;

export type Answer = ShopResponse;

interface CallOptions {
  body?: unknown;
  headers?: Record<string, string>;
  token?: string;
}

interface OrderRequest {
  items: unknown;
  protocol?: unknown;
  data?: unknown;
}

const ANSWER_DEADLINE_MS = 20_000;
const PAUSE_AFTER_REFUSAL_MS = 100;

/** Sends requests, optionally with a user's token, and returns the responses unchanged. */
export class ShopClient {
  readonly #client: SessionClient;

  constructor(
    readonly baseUrl: string,
    readonly token?: string,
    adminToken?: string,
  ) {
    this.#client = new SessionClient(baseUrl, {}, adminToken);
  }

  /** Retries requests that an overloaded shop rejects: on a busy machine this is not an error. */
  async call(method: string, path: string, options: CallOptions = {}): Promise<Answer> {
    const { body, headers = {}, token = this.token } = options;
    const mayRepeat = method === 'GET' || headers['idempotency-key'] !== undefined;
    const endsAt = performance.now() + ANSWER_DEADLINE_MS;
    for (;;) {
      const timeoutMs = ANSWER_DEADLINE_MS;
      const answer = await this.#client.send({ method, path, token, body, headers, timeoutMs });
      if (!mayRepeat || !isOverloaded(answer) || performance.now() > endsAt) return answer;
      await delay(PAUSE_AFTER_REFUSAL_MS);
    }
  }

  get(path: string, options: CallOptions = {}): Promise<Answer> {
    return this.call('GET', path, options);
  }

  /** Body of a GET that must succeed. Otherwise the error shows the response. */
  async read(path: string, options: CallOptions = {}): Promise<unknown> {
    const { status, body, text } = await this.get(path, options);
    if (status !== 200) throw new Error(`GET ${path} responded with ${status}: ${text}`);
    return body;
  }

  postOrder(order: OrderRequest, idempotencyKey: string = randomUUID()): Promise<Answer> {
    return this.call('POST', '/api/orders', { body: order, headers: { 'idempotency-key': idempotencyKey } });
  }

  /** @param consistency a level of X-Consistency */
  async product(sku: string, consistency?: string): Promise<Product> {
    const headers = consistency === undefined ? {} : { 'x-consistency': consistency };
    return productSchema.parse(await this.read(`/api/products/${sku}`, { headers }));
  }

  async order(id: string): Promise<Order> {
    return orderSchema.parse(await this.read(`/api/orders/${id}`));
  }
}

/** User with its own account, so that tests do not share money. */
export class Customer extends ShopClient {
  readonly accountId: string;
  readonly owner: string;
  readonly password: string;

  private constructor(
    baseUrl: string,
    override readonly token: string,
    { id, owner, password }: Account,
    adminToken: string | undefined,
  ) {
    super(baseUrl, token, adminToken);
    this.accountId = id;
    this.owner = owner;
    this.password = password;
  }

  /** Opens the account of an operator, who may also choose the protocols `3pc` and `none`. */
  static ofOperator(
    shop: { url: string; adminToken: string },
    openingBalanceMinor?: number,
  ): Promise<Customer> {
    return Customer.open(shop.url, openingBalanceMinor, shop.adminToken);
  }

  static async open(
    baseUrl: string,
    openingBalanceMinor = 100_000_000,
    adminToken?: string,
  ): Promise<Customer> {
    const options = { name: 'user', openingBalanceMinor, timeoutMs: ANSWER_DEADLINE_MS };
    const session = await CustomerSession.open(new FrontDoorClient(baseUrl), options);
    return new Customer(baseUrl, await session.bearerToken(), session.customer, adminToken);
  }

  async balanceMinor(): Promise<number> {
    return accountSchema.parse(await this.read(`/api/accounts/${this.accountId}`)).balanceMinor;
  }

  /** Includes transfers from other customers. The session token does not cover them, so a replica may lack them. */
  async latestBalanceMinor(): Promise<number> {
    const headers = { 'x-consistency': 'strong' };
    return accountSchema.parse(await this.read(`/api/accounts/${this.accountId}`, { headers })).balanceMinor;
  }
}

/** All products of the catalogue, page by page. */
export async function listProducts(client: ShopClient): Promise<Product[]> {
  const products: Product[] = [];
  for (let page = 1; ; page++) {
    const { items, total } = productPageSchema.parse(
      await client.read(`/api/products?page=${page}&pageSize=50`),
    );
    products.push(...items);
    if (items.length === 0 || products.length >= total) return products;
  }
}

/** Two products with plenty in stock, by which orders that must succeed are placed. */
export async function plentifulProducts(client: ShopClient): Promise<[Product, Product]> {
  const [one, other] = (await listProducts(client)).filter((product) => product.available >= 100);
  if (one === undefined || other === undefined)
    throw new Error('the catalogue has no two products with plenty in stock');
  return [one, other];
}

function isOverloaded({ body }: Answer): boolean {
  return problemSchema.safeParse(body).data?.code === 'overloaded';
}
