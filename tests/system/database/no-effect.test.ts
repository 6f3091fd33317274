import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { Problem } from '#contract/errors/problem.js';
import type { Database } from '#database/postgres/database.js';
import { withoutPromise } from '#service-kit/http/write-guard.js';
import { Trace } from '#service-kit/trace/trace.js';
import type { CoordinatorChannels } from '#transactions/client/coordinator-channels.js';
import { CoordinatorClient } from '#transactions/client/coordinator-client.js';
import { applyBranch, cancelBranch } from '#transactions/participant/local-branch.js';
import { PostgresAccounts } from '#services/account/adapters/accounts.js';
import { openAccount } from '#services/account/domain/open-account.js';
import { CoordinatedTransfers } from '#services/account/transfers/adapters/coordinated-transfers.js';
import { deposit, withdraw } from '#services/account/transfers/adapters/handlers.js';
import { LocalTransfers } from '#services/account/transfers/adapters/local-transfers.js';
import { PostgresTransfers } from '#services/account/transfers/adapters/transfers.js';
import { SendTransfer } from '#services/account/transfers/domain/send-transfer.js';
import { PostgresProducts } from '#services/inventory/adapters/products.js';
import { addProduct } from '#services/inventory/domain/add-product.js';
import { CoordinatedExecution } from '#services/order/adapters/stage-10/coordinated-execution.js';
import { LocalExecution } from '#services/order/adapters/stages-1-to-7/local-execution.js';
import { PostgresOrders } from '#services/order/adapters/orders.js';
import { BestEffortExecution } from '#services/order/domain/best-effort-execution.js';
import { PlaceOrder } from '#services/order/domain/place-order.js';
import { PriceList } from '#services/order/domain/price-list.js';
import { balanceOf, newAccount, newProduct } from '../integration/branch-fixtures.js';
import { newOrderTraceForTest, newParticipantForTest } from '../integration/participant-for-test.js';
import { newPostgresForTest, silent } from '../integration/postgres-for-test.js';
import { promisesNoEffect } from '#contract/errors/outcome.js';
import { CoordinatedShopForTest } from './coordinated-shop-for-test.js';
import { LosablePrimary } from './losable-primary.js';

jest.setTimeout(120_000);

const postgres = newPostgresForTest();
const services = new CoordinatedShopForTest(postgres, [withdraw, deposit]);
const primary = new LosablePrimary();
let shop: Awaited<ReturnType<typeof services.start>>;
let monolith: Database;
let channels: CoordinatorChannels;
let coordinator: CoordinatorClient;

beforeAll(async () => {
  shop = await services.start();
  monolith = await postgres.open('monolith', ['account', 'inventory', 'orders']);
  channels = services.connect();
  coordinator = new CoordinatorClient(channels, silent);
});
afterAll(async () => {
  channels.close();
  await services.stop();
  await postgres.remove();
});

/** One request of a client, which it can repeat. */
interface Request {
  readonly send: () => Promise<unknown>;
  /** All that the request can change, read past the lost primary. */
  readonly observe: () => Promise<unknown>;
  /** What `observe` returns after the request has had its effect once. */
  readonly once: unknown;
}

const rowsOf = (database: Database, text: string) => database.run({ name: `test-${randomUUID()}`, text }, []);
const inTime = () => Date.now() + 30_000;

/** Loses the primary before and after each statement of a request, until the request needs fewer statements. */
async function expectTruePromises(prepare: () => Promise<Request>): Promise<void> {
  let promises = 0;
  for (let [statement, isReached] = [1, true]; isReached; statement += 1) {
    for (const moment of ['before', 'after'] as const) {
      const { send, observe, once } = await prepare();
      const untouched = await observe();
      primary.loseAt(statement, moment);
      const code = await send().then(
        () => undefined,
        (error: Problem) => error.code ?? Promise.reject(error),
      );
      isReached = primary.isLost;
      primary.restore();
      const loss = `${moment} statement ${statement}`;
      const isPromise = promisesNoEffect(code);
      promises += Number(isPromise);
      expect([loss, code, isPromise ? await observe() : untouched]).toEqual([loss, code, untouched]);
      await send();
      expect([loss, await observe()]).toEqual([loss, once]);
    }
  }
  expect(promises).toBeGreaterThan(0);
}

type Execution = 'local' | 'best-effort' | 'saga' | 'tcc' | '2pc' | '3pc';
const protocolOf = (execution: Execution) =>
  execution === 'local' || execution === 'best-effort' ? 'saga' : execution;

async function newTransfer(kind: Execution, amountMinor: number): Promise<Request> {
  const real = kind === 'local' ? monolith : shop.account;
  const database = primary.wrap(real);
  const transfers = new PostgresTransfers(database);
  const execution =
    kind === 'local'
      ? new LocalTransfers(database, new Trace('test'))
      : new CoordinatedTransfers(transfers, coordinator, { epoch: 0 });
  const [fromAccountId, toAccountId] = [await newAccount(real, 100), await newAccount(real, 0)];
  const request = { fromAccountId, toAccountId, amountMinor, idempotencyKey: 'K', isDefaultProtocol: false };
  return {
    send: () =>
      new SendTransfer(transfers, execution).send({ ...request, askedProtocol: protocolOf(kind) }, inTime()),
    observe: async () => [
      await rowsOf(real, `SELECT status FROM account.transfers WHERE from_account_id = '${fromAccountId}'`),
      await balanceOf(real, fromAccountId),
      await balanceOf(real, toAccountId),
    ],
    once:
      amountMinor > 100
        ? [[{ status: 'REJECTED' }], 100, 0]
        : [[{ status: 'CONFIRMED' }], 100 - amountMinor, amountMinor],
  };
}

function executionOf(kind: Execution, database: Database, addedBranches?: Record<string, string>) {
  const [participant, trace] = [newParticipantForTest(database), newOrderTraceForTest()];
  if (kind === 'local') return new LocalExecution(database, participant, trace);
  if (kind !== 'best-effort')
    return new CoordinatedExecution(database, coordinator, undefined, addedBranches);
  // Like LocalBranchCalls, which would retry until the deadline.
  const branchOf = (key, { action, payload }) => ({
    sql: database,
    handler: participant.handler(action),
    key,
    payload,
  });
  const unknown = () => ({ outcome: 'unknown' }) as const;
  const calls = {
    apply: (key, action) => applyBranch(branchOf(key, action)).catch(unknown),
    cancel: (key, action, code) => cancelBranch(branchOf(key, action), code).catch(unknown),
  };
  return new BestEffortExecution(new PostgresOrders(database), calls, trace, silent);
}

async function newOrder(
  kind: Execution,
  quantity: number,
  addedBranches?: Record<string, string>,
): Promise<Request> {
  const isMonolith = kind === 'local' || kind === 'best-effort';
  const { account, inventory, order } = isMonolith
    ? { account: monolith, inventory: monolith, order: monolith }
    : shop;
  const database = primary.wrap(order);
  const [accountId, sku] = [await newAccount(account, 100), await newProduct(inventory, 5)];
  const prices = new PriceList({ quote: async () => new Map([[sku, 100]]) });
  const placeOrder = new PlaceOrder(
    new PostgresOrders(database),
    prices,
    executionOf(kind, database, addedBranches),
  );
  const request = { accountId, idempotencyKey: 'K', protocol: protocolOf(kind), items: [{ sku, quantity }] };
  return {
    send: () => placeOrder.place(request, inTime()),
    observe: async () => [
      await rowsOf(order, `SELECT status FROM orders.orders WHERE account_id = '${accountId}'`),
      await balanceOf(account, accountId),
    ],
    once: quantity > 1 || addedBranches ? [[{ status: 'REJECTED' }], 100] : [[{ status: 'CONFIRMED' }], 0],
  };
}

/** A retry of a request that has stored its record, and has got no further. */
async function retryOf(prepared: Promise<Request>, insert: number): Promise<Request> {
  const request = await prepared;
  primary.loseAt(insert, 'after');
  await request.send().catch(() => undefined);
  primary.restore();
  return request;
}

describe('with a loss of the primary before and after each statement, an answer that promises no effect is true', () => {
  it.each<[string, () => Promise<Request>]>([
    [
      'an account',
      async () => {
        const request = { owner: randomUUID(), password: 'a long password', openingBalanceMinor: 7 };
        return {
          send: () => openAccount(new PostgresAccounts(primary.wrap(monolith)), request, 'low'),
          observe: () =>
            rowsOf(monolith, `SELECT balance_minor FROM account.accounts WHERE owner = '${request.owner}'`),
          once: [{ balance_minor: 7 }],
        };
      },
    ],
    [
      'a product',
      async () => {
        const product = { sku: randomUUID().toUpperCase(), name: 'Tea', priceMinor: 1, available: 7 };
        const database = primary.wrap(monolith);
        return {
          send: () => addProduct(new PostgresProducts(database, database), undefined, product),
          observe: () =>
            rowsOf(monolith, `SELECT available FROM inventory.products WHERE sku = '${product.sku}'`),
          once: [{ available: 7 }],
        };
      },
    ],
    ...(['local', 'best-effort', 'saga', 'tcc', '2pc', '3pc'] as const).map((kind) => [
      `an order (${kind})`,
      () => newOrder(kind, 1),
    ]),
    ...(['local', 'best-effort', 'saga'] as const).map((kind) => [
      `a rejected order (${kind})`,
      () => newOrder(kind, 2),
    ]),
    ['an order that the coordinator refuses', () => newOrder('saga', 1, { nobody: 'nothing' })],
    ['the retry of an order', () => retryOf(newOrder('saga', 1), 1)],
    ...(['local', 'saga', 'tcc', '2pc', '3pc'] as const).map((kind) => [
      `a transfer (${kind})`,
      () => newTransfer(kind, 30),
    ]),
    ['a rejected transfer', () => newTransfer('saga', 101)],
    ['the retry of a transfer', () => retryOf(newTransfer('saga', 30), 2)],
  ])('for %s', (_, prepare) => expectTruePromises(prepare));

  it('for an added service, whose routes make no such promise once they run', () => {
    const codeOf = (method: string) =>
      withoutPromise(new Problem('no-primary'), { method, routeOptions: { url: '/api/tickets' } } as never)
        .code;
    expect([codeOf('POST'), codeOf('GET')]).toEqual(['upstream-unavailable', 'no-primary']);
  });
});
