/** The steps with which the test shoppers check each public route. A test holds the routes against the contract. */
import { randomInt, randomUUID } from 'node:crypto';
import { z } from 'zod';
import type { Credentials } from '#client/open-account.js';
import { tokenSchema } from '#contract/account/schemas.js';
import { transferSchema } from '#contract/account/transfer-schemas.js';
import { errorCodes, type ErrorCode } from '#contract/errors/codes.js';
import { productPageSchema, type Product } from '#contract/inventory/products.js';
import { fold, searchWords } from '#contract/inventory/search-text.js';
import { orderPageSchema, orderSchema, type Order } from '#contract/order/schemas.js';
import { compareOrder } from './books.js';
import type { Check, Route } from './evidence.js';
import { findPageError } from './pages.js';
import type { Offer } from './shelf.js';
import { absentSku, newCredentials, Shopper, type Transfer } from './shopper.js';
import type { Question, Reply } from './reply.js';
import type { Visit } from './visit.js';

/** The context of a step. `rich` has placed an order and sent a transfer, and `poor` is a stranger to both. */
export interface Tour {
  readonly visit: Visit;
  readonly route: Route;
  readonly rich: Shopper;
  readonly poor: Shopper;
  /** The products that the pair buys. */
  readonly skus: readonly string[];
  readonly protocol: string | undefined;
  /** A customer whose account is older than the command, if the shop still has such an account. */
  readonly regular: Credentials | undefined;
  /** Gets the operations of the shop's own OpenAPI document. */
  readonly noteRoutes: (routes: readonly string[]) => void;
}

type Step = (tour: Tour) => Promise<unknown>;
type PageQuery = { readonly query?: string; readonly page?: number; readonly pageSize?: number };

const defaultPageSize = 20;
const tokenLifetimeSeconds = 15 * 60;
/** The shop stores the database's time if the clock of a service is off, so a copy can have another time. */
const maxClockOffsetMs = 10 * 60_000;

export const pick = <T>(all: readonly T[]): T => all[randomInt(all.length)] as T;

/** Marks a step that costs the shop a password hash. */
const costly = (step: Step): Step => Object.assign(step, { isCostly: true });

/** Returns a step whose request the shop must refuse with `code`. `rich` sends it, unless it has another token. */
const refuses =
  (code: ErrorCode, questionOf: (tour: Tour) => Question): Step =>
  async (tour) => {
    const reply = await tour.rich.ask(tour.route, questionOf(tour), errorCodes[code].http);
    tour.visit.expect(reply, reply, { code });
  };

/** Returns a step that sends a request without a token, or with a token whose signature belongs to another token. */
const needsToken =
  (questionOf: (tour: Tour) => Question): Step =>
  (tour) => {
    const [header, claims] = tour.rich.token.split('.');
    const token = pick([undefined, [header, claims, tour.poor.token.split('.')[2]].join('.')]);
    return tour.visit.ask(tour.route, { ...questionOf(tour), token }, [401]);
  };

/** Returns a step in which `poor` asks for something that belongs to `rich`. */
const hidesFromStrangers =
  (questionOf: (tour: Tour) => Question): Step =>
  (tour) =>
    tour.poor.ask(tour.route, questionOf(tour), 403);

const ownAccount = ({ rich }: Tour): Question => ({ id: rich.account.id });
const ownOrder = ({ rich }: Tour): Question => ({ id: pick(rich.orders).made.id });
const ownTransfer = ({ rich }: Tour): Question => ({ id: pick(rich.transfers).made.id });
const unknownId = (): Question => ({ id: randomUUID() });
const invalidPage = (): Question => ({ query: pick([{ page: 0 }, { pageSize: 101 }]) });
const newOrder = ({ skus, protocol }: Tour, quantity = 1): Question => ({
  key: randomUUID(),
  body: { items: [{ sku: pick(skus), quantity }], protocol },
});
const newTransfer = ({ protocol }: Tour, { account }: Shopper, amountMinor = 1): Question => ({
  key: randomUUID(),
  body: { toAccountId: account.id, amountMinor, protocol },
});

const routeSteps: Readonly<Record<Route, Readonly<Record<string, Step>>>> = {
  'POST /api/accounts': {
    'a new account': costly(({ visit }) => Shopper.open(visit, pick([0, randomInt(1_000_000)]))),
    'a taken name': refuses('owner-taken', ({ poor }) => ({
      body: { ...newCredentials(), owner: poor.account.owner, openingBalanceMinor: 1 },
    })),
    'an invalid account': refuses('validation-failed', () => ({
      body: {
        ...newCredentials(),
        ...pick([{ openingBalanceMinor: -1 }, { openingBalanceMinor: 1, password: 'short' }]),
      },
    })),
  },
  'POST /api/tokens': {
    'the right password': costly(logInRegular),
    'a wrong password': costly(guessPassword),
    'an unknown owner': costly(refuses('wrong-credentials', () => ({ body: newCredentials() }))),
  },
  'GET /api/accounts/{id}': {
    'the own account': ({ rich, poor }) => pick([rich, poor]).reviewAccount(),
    "a stranger's account": hidesFromStrangers(ownAccount),
    'an unknown account': refuses('unknown-account', unknownId),
    'no valid token': needsToken(ownAccount),
  },
  'POST /api/transfers': {
    'a payment': payBackAndForth,
    'a retry': async ({ visit, rich }) => {
      const receipt = pick(rich.transfers);
      const { reply, made } = await rich.sendTransfer(receipt);
      compareTransfer(visit, reply, made, receipt.made);
      await rich.reviewAccount();
    },
    'too much money': ({ rich, poor, protocol }) => poor.pay(rich, poor.balanceMinor + 1, protocol),
    'an unknown receiver': ({ rich, protocol }) => rich.pay(undefined, 1, protocol),
    'the own account': refuses('validation-failed', (tour) => newTransfer(tour, tour.rich)),
    'an invalid amount': refuses('validation-failed', (tour) => newTransfer(tour, tour.poor, pick([0, -1]))),
    'a used key': refuses('idempotency-key-reused', ({ rich }) => {
      const { key, body, createdBy } = pick(rich.transfers);
      return { key, createdBy, body: { ...body, amountMinor: body.amountMinor + 1 } };
    }),
    'no valid token': needsToken((tour) => newTransfer(tour, tour.poor)),
  },
  'GET /api/transfers/{id}': {
    'an own transfer': async ({ visit, route, rich }) => {
      const { made, createdBy } = pick(rich.transfers);
      const reply = await rich.ask(route, { id: made.id, createdBy }, 200);
      compareTransfer(visit, reply, visit.parse(reply, transferSchema), made);
    },
    "a stranger's transfer": hidesFromStrangers(ownTransfer),
    'an unknown transfer': refuses('not-found', unknownId),
    'no valid token': needsToken(ownTransfer),
  },
  'GET /api/products': {
    'the first page': (tour) => listProducts(tour, {}),
    'a later page': (tour) => listProducts(tour, laterPage(tour.visit.around.catalogue.length, 100)),
    'a search for a name': (tour) => listProducts(tour, { query: pickWords(tour, 3), pageSize: 100 }),
    'a search for a sku': findOwnProduct,
    'a later page of a search': (tour) =>
      listProducts(tour, { query: pickWords(tour, 1), ...laterPage(8, 4) }),
    'a search without results': (tour) =>
      listProducts(tour, { query: pick([absentSku, '%', `_ ${pickWords(tour, 1)}`]) }),
    'an invalid page': refuses('validation-failed', invalidPage),
  },
  'GET /api/products/{sku}': {
    'any product': ({ visit, rich }) => rich.lookUp(pick(visit.around.catalogue).sku),
    'the scarcest product': ({ visit, rich }) =>
      rich.lookUp(
        visit.around.catalogue.reduce((one, other) => (other.available < one.available ? other : one)).sku,
      ),
    'a cached product': ({ rich, skus }) => rich.lookUp(pick(skus), true),
    'an unknown product': refuses('not-found', () => ({ id: absentSku })),
  },
  // `planRound` has the further purchases, which also test the branches of inventory and account.
  'POST /api/orders': {
    'a purchase': ({ rich, skus, protocol }) =>
      rich.buy({ items: [{ sku: pick(skus), quantity: 2 }], protocol }),
    'a retry': async ({ visit, rich }) => {
      const receipt = pick(rich.orders);
      const { reply, made } = await rich.sendOrder(receipt);
      compareCopy(visit, reply, made, receipt.made);
      await rich.reviewAccount();
    },
    'an invalid quantity': refuses('validation-failed', (tour) => newOrder(tour, pick([0, -1]))),
    'a used key': refuses('idempotency-key-reused', ({ rich }) => {
      const { key, body, createdBy } = pick(rich.orders);
      return {
        key,
        createdBy,
        body: { ...body, items: body.items.map(({ sku, quantity }) => ({ sku, quantity: quantity + 1 })) },
      };
    }),
    'no valid token': needsToken(newOrder),
  },
  'GET /api/orders': {
    'the first page': (tour) => listOrders(tour, pick([tour.rich, tour.poor]), {}),
    'a later page': (tour) => listOrders(tour, tour.rich, laterPage(tour.rich.orders.length, 4)),
    'an invalid page': refuses('validation-failed', invalidPage),
    'no valid token': needsToken(() => ({})),
  },
  'GET /api/orders/{id}': {
    'an own order': async ({ visit, route, rich }) => {
      const { made, createdBy } = pick(rich.orders);
      const reply = await rich.ask(route, { id: made.id, createdBy }, 200);
      compareCopy(visit, reply, visit.parse(reply, orderSchema), made);
    },
    "a stranger's order": hidesFromStrangers(ownOrder),
    'an unknown order': refuses('not-found', unknownId),
    'no valid token': needsToken(ownOrder),
  },
  'GET /api/openapi.json': {
    'the document': async ({ visit, route, noteRoutes }) => {
      const schema = z.object({ paths: z.record(z.string(), z.looseObject({})) });
      noteRoutes(listPublicRoutes(visit.parse(await visit.ask(route, {}, [200]), schema)));
    },
  },
  'GET /api/docs': {
    'the page': async ({ visit, route }) =>
      visit.parse(await visit.ask(route, {}, [200]), z.string().includes('<html')),
  },
};

export const routeChecks: readonly (Check & { readonly run: Step })[] = Object.entries(routeSteps).flatMap(
  ([route, steps]) =>
    Object.entries(steps).map(([name, run]) => ({
      route: route as Route,
      name,
      run,
      isCostly: 'isCostly' in run,
    })),
);

/** Returns the operations of an OpenAPI document that customers can call. */
export function listPublicRoutes({ paths }: { readonly paths: Readonly<Record<string, object>> }): string[] {
  return Object.entries(paths)
    .filter(([path]) => path.startsWith('/api/'))
    .flatMap(([path, methods]) => Object.keys(methods).map((method) => `${method.toUpperCase()} ${path}`));
}

/** Logs in with a password that the former version has stored, and checks that the token opens that account. */
async function logInRegular({ visit, route, rich, regular = rich.account }: Tour): Promise<void> {
  const { owner, password } = regular;
  const reply = await visit.ask(route, { body: { owner, password } }, [201]);
  const { token } = visit.parse(reply, tokenSchema);
  const claims = await Promise.resolve(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString())
    .then((text): unknown => JSON.parse(text))
    .catch(() => null);
  const { sub, iat, exp } = visit.parse(
    reply,
    z.object({ sub: z.uuid(), iat: z.int(), exp: z.int() }),
    claims,
  );
  visit.expect(reply, { lifetimeSeconds: exp - iat }, { lifetimeSeconds: tokenLifetimeSeconds });
  const shown = await visit.ask('GET /api/accounts/{id}', { id: sub, token }, [200]);
  visit.expect(shown, visit.parse(shown, z.object({ owner: z.string() })), { owner });
}

/** Leaves both balances as they were, so that `poor` stays poor. */
async function payBackAndForth({ rich, poor, protocol }: Tour): Promise<void> {
  const formerMinor = poor.balanceMinor;
  await rich.pay(poor, randomInt(1, pick([100, 1_000_000])), protocol);
  if (poor.balanceMinor > formerMinor) await poor.pay(rich, poor.balanceMinor - formerMinor, protocol);
}

/** Compares the fields that a later copy of an order or a transfer shares with its acknowledgement. */
function compareDeal(visit: Visit, reply: Reply, copy: Order | Transfer, made: Order | Transfer): void {
  const { id, protocol, status } = made;
  // The response can overtake the last write of a rejection.
  const isLate = copy.status === 'PENDING' && status === 'REJECTED';
  visit.expect(reply, copy, { id, protocol, ...(!isLate && { status }) });
  if (copy.status === 'REJECTED' && copy.code === undefined) visit.reject(reply, `${id} has no code`);
  const createdAtMs = Date.parse(copy.createdAt);
  const offsetMs = Math.min(
    ...[Date.parse(made.createdAt), Date.now()].map((ms) => Math.abs(ms - createdAtMs)),
  );
  if (offsetMs > maxClockOffsetMs) visit.expect(reply, copy, { createdAt: made.createdAt });
}

function compareTransfer(visit: Visit, reply: Reply, copy: Transfer, made: Transfer): void {
  const { fromAccountId, toAccountId, amountMinor } = made;
  compareDeal(visit, reply, copy, made);
  visit.expect(reply, copy, { fromAccountId, toAccountId, amountMinor });
}

function compareCopy(visit: Visit, reply: Reply, copy: Order, made: Order): void {
  compareDeal(visit, reply, copy, made);
  if (copy.status !== 'PENDING') visit.expect(reply, copy, { totalMinor: made.totalMinor });
  const wrong = compareOrder(made, copy);
  if (wrong !== undefined) visit.reject(reply, wrong);
}

/** Returns a page after the first page of a list of `length` items. It can be the empty page after the end. */
function laterPage(length: number, maxPageSize: number): PageQuery {
  const pageSize = randomInt(maxPageSize) + 1;
  return { pageSize, page: 2 + randomInt(Math.ceil(length / pageSize)) };
}

async function listOrders({ visit, route }: Tour, shopper: Shopper, query: PageQuery): Promise<void> {
  const reply = await shopper.ask(route, { query }, 200);
  const { items, ...page } = visit.parse(reply, orderPageSchema);
  visit.expect(reply, page, { page: 1, pageSize: defaultPageSize, ...query });
  const placed = new Map(shopper.orders.map((receipt) => [receipt.made.id, receipt]));
  for (const copy of items) {
    const { made, createdBy } = placed.get(copy.id) ?? {};
    if (made !== undefined) compareCopy(visit, { ...reply, createdBy }, copy, made);
    // An attempt that an overloaded shop has turned down can leave a rejected order.
    else if (copy.status === 'CONFIRMED') visit.reject(reply, `the customer never placed order ${copy.id}`);
  }
  const error = findPageError(
    { ...page, keys: items.map(({ id }) => id) },
    [...placed.keys()].sort().reverse(),
  );
  if (error !== undefined) visit.reject(reply, error);
}

async function listProducts({ visit, route, rich }: Tour, asked: PageQuery): Promise<Offer[]> {
  const { query = '', ...paging } = asked;
  const reply = await visit.ask(route, { query: asked }, [200]);
  const { items, ...page } = visit.parse(reply, productPageSchema);
  visit.expect(reply, page, { page: 1, pageSize: defaultPageSize, ...paging });
  const words = searchWords(query);
  const matches = ({ sku, name }: Product): boolean =>
    words.every((word) => fold(`${sku} ${name}`).includes(word));
  const stray = items.find((product) => !matches(product));
  const known = visit.around.catalogue.filter(matches).map(({ sku }) => sku);
  const error = stray
    ? `${stray.sku} does not match`
    : findPageError({ ...page, keys: items.map(({ sku }) => sku) }, known);
  if (error !== undefined) visit.reject(reply, query === '' ? error : `for “${query}”, ${error}`);
  return items.map((product) => rich.see(reply, product));
}

/** Returns up to `count` words from the name of a product, in reverse order and in another letter case. */
function pickWords({ visit }: Tour, count: number): string {
  const words = searchWords(pick(visit.around.catalogue).name)
    .slice(0, count)
    .reverse()
    .join(' ')
    .slice(0, 50);
  return pick([words, words.toUpperCase()]);
}

/** Searches for a product of the pair, and compares its stock with the readings before and after the search. */
async function findOwnProduct(tour: Tour): Promise<void> {
  const { rich, skus } = tour;
  const before = await rich.lookUp(pick(skus));
  const found = (await listProducts(tour, { query: before.sku })).find(({ sku }) => sku === before.sku);
  if (found === undefined) return;
  rich.compareStock(before, 0, found);
  rich.compareStock(found, 0, await rich.lookUp(before.sku));
}

/** An instance that has seen many guesses refuses further log-ins of that owner, so this uses `poor`, who needs none. */
async function guessPassword({ visit, route, poor }: Tour): Promise<void> {
  const { owner, password } = poor.account;
  const body = { owner, password: pick([password.toLowerCase(), `${password}x`]) };
  const reply = await poor.ask(route, { body }, 401, 429);
  visit.expect(reply, reply, { code: reply.status === 401 ? 'wrong-credentials' : 'too-many-log-ins' });
}
