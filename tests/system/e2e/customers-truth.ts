import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import { LauncherClient } from '#client/launcher-client.js';
import { abilities, activities, type Activity } from '#contract/console/availability.js';
import { readRunRecord } from '#launcher/state/run-record.js';
import { findStateFolder } from '#launcher/state/state-folder.js';
import { tristate, type TestShop } from './shop.js';
import { waitUntil } from './wait-until.js';

const deadlineMs = 90_000;
/** Longer than the deadline of an order, so that a slow success counts. */
const requestTimeoutMs = 5_000;
/** Each instance of a service gets a request. */
const tries = 2;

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

  /** Resolves when the statement names a cause, and each of its claims agrees with the customer's answers. */
  explained(): Promise<Statement> {
    return this.waitForTruth('a true statement with a cause', ({ causes }) => causes.length > 0);
  }

  /** Starts all parts again. Resolves when the statement names no cause, and everything works. */
  async heal(): Promise<Statement> {
    await this.launcher.endAll();
    return this.waitForTruth('a true statement without a cause', ({ causes }) => causes.length === 0);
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
    const count = async (status: number, send: () => Promise<Response>): Promise<number> => {
      const responses = await Promise.all(Array.from({ length: tries }, () => send().catch(() => undefined)));
      return responses.filter((response) => response?.status === status).length;
    };
    const sku = 'MUG-BLU-1';
    const [orders, pages, logIns] = await Promise.all([
      count(201, () => this.post('/api/orders', { items: [{ sku, quantity: 1 }] })),
      count(200, () =>
        fetch(`${this.shop.url}/api/products/${sku}`, { signal: AbortSignal.timeout(requestTimeoutMs) }),
      ),
      count(201, () => this.post('/api/tokens', this.login)),
    ]);
    return { orders, pages, logIns };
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
