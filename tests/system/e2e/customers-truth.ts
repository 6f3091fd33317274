import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import { LauncherClient } from '#client/launcher-client.js';
import { activities, type Activity } from '#contract/console/availability-results.js';
import { abilities } from '#contract/console/availability.js';
import { readRunRecord } from '#launcher/state/run-record.js';
import { findStateFolder } from '#launcher/state/state-folder.js';
import { tristate, type TestShop } from './shop.js';
import { waitUntil } from './wait-until.js';

const deadlineMs = 90_000;
/** Longer than the deadline of an order, so that a slow success counts. */
const requestTimeoutMs = 5_000;
const pauseMs = 100;
/** Each instance of a service gets a request. */
const tries = 2;
const sku = 'MUG-BLU-1';
/** A large page of the list, and the page of a product. */
const pagePaths = ['/api/products?pageSize=50', `/api/products/${sku}`];

const statusSchema = z.object({
  customers: z.object({
    orders: z.enum(abilities),
    pages: z.enum(abilities),
    logIns: z.enum(abilities),
    causes: z.array(z.object({ code: z.string(), parts: z.array(z.string()) })),
    text: z.object({ en: z.string(), zh: z.string() }),
  }),
});
export type Statement = z.infer<typeof statusSchema>['customers'];

/** On a busy machine, a shop without a fault can be slow. */
const namesPart = ({ causes }: Statement): boolean => causes.some(({ code }) => code !== 'slow');

type Shop = Pick<TestShop, 'url' | 'adminToken' | 'stateFolder'>;

/** Keeps parts of a shop down, and compares the statement of `status` with the answers that a customer gets. */
export class CustomersTruth {
  private readonly login = { owner: `truth-${randomUUID().slice(0, 8)}`, password: randomUUID() };
  private token = '';

  constructor(private readonly shop: Shop) {}

  /** A busy shop rejects the password hashes that it cannot compute in time. */
  async register(): Promise<void> {
    let body: unknown;
    const logIn = async (): Promise<string | undefined> => {
      await this.post('/api/accounts', { ...this.login, openingBalanceMinor: 1_000_000 }, deadlineMs);
      body = await (await this.post('/api/tokens', this.login, deadlineMs)).json();
      return z.object({ token: z.string() }).safeParse(body).data?.token;
    };
    this.token = await waitUntil('an account', deadlineMs, logIn, () => JSON.stringify(body));
  }

  async keepDown(names: readonly string[]): Promise<void> {
    await Promise.all(
      names.map((name) => this.launcher.begin(name, { verb: 'kill', forMs: 4 * deadlineMs })),
    );
  }

  /** Resolves when the English statement matches. It sends no request, so earlier results soon cease to count. */
  says(text: string | RegExp): Promise<Statement> {
    let said = '';
    const compare = async (): Promise<Statement | undefined> => {
      const statement = await this.read();
      said = statement.text.en;
      return (typeof text === 'string' ? said === text : text.test(said)) ? statement : undefined;
    };
    return waitUntil(`the statement ${String(text)}`, deadlineMs, compare, () => said);
  }

  /** Repeats a request from several clients while `work` runs. @returns the statuses of the responses */
  async whileSending(
    activity: Activity,
    clients: number,
    work: () => Promise<unknown>,
  ): Promise<Set<number>> {
    const statuses = new Set<number>();
    let endsAtMs = performance.now() + deadlineMs;
    const repeat = async (): Promise<void> => {
      for (let turn = 0; performance.now() < endsAtMs; turn += 1) {
        statuses.add(await this.send(activity, turn));
        await delay(pauseMs);
      }
    };
    const sending = Promise.all(Array.from({ length: clients }, repeat));
    try {
      await work();
    } finally {
      endsAtMs = 0;
      await sending;
    }
    return statuses;
  }

  /** Resolves when the statement names a cause, and each of its claims agrees with the customer's answers. */
  explained(): Promise<Statement> {
    return this.waitForTruth('a true statement with a cause', namesPart);
  }

  /** Starts all parts again. Resolves when the statement names no cause, and everything works. */
  async heal(): Promise<Statement> {
    await this.launcher.endAll();
    return this.waitForTruth('a true statement without a cause', (statement) => !namesPart(statement));
  }

  async read(): Promise<Statement> {
    const { stdout } = await tristate(['status', '--json', '--state', this.shop.stateFolder]);
    return statusSchema.parse(JSON.parse(stdout)).customers;
  }

  /** The statement must be the same before and after the requests, so that a passing state decides nothing. */
  private waitForTruth(what: string, isAwaited: (statement: Statement) => boolean): Promise<Statement> {
    let [before, seen]: [Statement | undefined, string] = [undefined, ''];
    const compare = async (): Promise<Statement | undefined> => {
      const said = before ?? (await this.read());
      const successes = await this.tryAll();
      before = await this.read();
      seen = `"${said.text.en}", but of ${tries} requests each, these succeeded: ${JSON.stringify(successes)}`;
      const isTrue = activities.every((activity) => {
        const expected = { yes: tries, no: 0, partly: successes[activity], unknown: -1 }[said[activity]];
        return successes[activity] === expected;
      });
      return isTrue && isAwaited(said) && before.text.en === said.text.en ? said : undefined;
    };
    return waitUntil(what, deadlineMs, compare, () => seen);
  }

  private async tryAll(): Promise<Record<Activity, number>> {
    const count = async (activity: Activity): Promise<number> => {
      const statuses = await Promise.all(
        Array.from({ length: tries }, (_, turn) => this.send(activity, turn)),
      );
      return statuses.filter((status) => status === 200 || status === 201).length;
    };
    const [orders, pages, logIns] = await Promise.all([count('orders'), count('pages'), count('logIns')]);
    return { orders, pages, logIns };
  }

  /** Returns the status, or 0 without a response. */
  private async send(activity: Activity, turn: number): Promise<number> {
    const page = `${this.shop.url}${pagePaths[turn % pagePaths.length]}`;
    const requests = {
      orders: () => this.post('/api/orders', { items: [{ sku, quantity: 1 }] }),
      pages: () => fetch(page, { signal: AbortSignal.timeout(requestTimeoutMs) }),
      logIns: () => this.post('/api/tokens', this.login),
    };
    const response = await requests[activity]().catch(() => undefined);
    await response?.arrayBuffer().catch(() => undefined);
    return response?.status ?? 0;
  }

  private post(path: string, body: object, timeoutMs = requestTimeoutMs): Promise<Response> {
    return fetch(`${this.shop.url}${path}`, {
      method: 'POST',
      headers: {
        'content-type': 'application/json',
        ...(path === '/api/orders' && {
          authorization: `Bearer ${this.token}`,
          'idempotency-key': randomUUID(),
        }),
      },
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(timeoutMs),
    });
  }

  private get launcher(): LauncherClient {
    const state = findStateFolder(this.shop.stateFolder);
    const port = state && readRunRecord(state)?.acts?.port;
    if (port === undefined) throw new Error('the shop has no launcher');
    return new LauncherClient(port, this.shop.adminToken);
  }
}
