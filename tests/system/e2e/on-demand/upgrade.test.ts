import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { violatingGids } from '#client/repair-all.js';
import { asSuperuser } from '#launcher/postgres/roles.js';
import { answersOk } from '#launcher/system/readiness.js';
import { readRunRecord, type RunRecord } from '#launcher/state/run-record.js';
import { findStateFolder, type StateFolder } from '#launcher/state/state-folder.js';
import { compareBooks } from '../../crash/kills/compare-books.js';
import { readBooks } from '../../crash/kills/read-books.js';
import type { Deal } from '../../../support/customer/deal.js';
import { competingOrders, richAccounts } from '../../../support/customer/plan.js';
import { TestCustomer } from '../../../support/customer/test-customer.js';
import { expectGenerated } from '../../../support/run/expect-generated.js';
import { correctBooks, EvolvingShop } from '../evolving-shop.js';
import { expectOpen } from '../launched-shops.js';
import { sendTransfer } from '../send-transfer.js';
import { TestShop, tristate } from '../shop.js';
import { Customer, listProducts, plentifulProducts, ShopClient, type Product } from '../shop-client.js';
import { waitUntil } from '../wait-until.js';
import { buildRelease, buildsFolder, copyRelease, useCurrentProgram } from '../../releases/build-release.js';
import { readLiveSurface } from '../../releases/read-live-surface.js';
import { lastRelease, releases } from '../../releases/read-surface.js';
import { formatRecord, recordFile, withoutAnnounced } from '../../releases/recorded-surface.js';

jest.setTimeout(900_000);
const deadlineMs = 120_000;
const protocols = ['2pc', '3pc', 'tcc', 'saga'];

it(`has the recorded surface of ${lastRelease}`, async () => {
  // The release's own reader knows where that release keeps its commands.
  const folder = buildRelease(lastRelease);
  const { readSurface } = await import(join(folder, 'dist/tests/system/releases/read-surface.js'));
  expectGenerated(recordFile, formatRecord(await readSurface(folder)));
});

describe.each(releases)('the release %s', (commit) => {
  let folder: string;
  beforeAll(() => {
    folder = buildRelease(commit);
  });

  it('is replaced after a stop, with its data', () =>
    withFormerShop(folder, async (shop, program) => {
      // The load tester of the first release can end without any output.
      const before = await readLiveSurface(shop, program, commit !== releases[0]);
      expect((await shop.verify()).ok).toBe(true);
      const books = await readBooks(stateOf(shop), runOf(shop).processes);
      expect(books.orders.size).toBeGreaterThan(0);
      await tristate(['down', '--state', shop.stateFolder]);
      await shop.start();
      expect(await readBooks(stateOf(shop), runOf(shop).processes)).toEqual(books);
      const after = new Set(await readLiveSurface(shop));
      // Only the JSON fields and metrics of the last release are promised.
      const promised = commit === lastRelease ? before : [];
      expect(withoutAnnounced(promised.filter((name) => !after.has(name)))).toEqual([]);
    }));

  it('is replaced after kill -9 with orders in flight, and each order has one outcome', () =>
    withFormerShop(folder, async (shop) => {
      const streams = await openStreams(shop, 32);
      // Only the release c4cd0cb prepared several orders as one batch, under a name that starts with `set:`.
      await killAmidOrders(shop, streams, commit === 'c4cd0cb' ? /^set:/ : /./);
      await shop.start();
      await expectOneOutcomeEach(shop, streams);
    }));
});

describe('the transfers of 350614b3', () => {
  it('keep their results and keys under each protocol', () =>
    withFormerShop(buildRelease('350614b3'), async (shop) => {
      const [ann, ben] = [await Customer.ofOperator(shop, 100), await Customer.ofOperator(shop, 0)];
      const sendAll = async () => {
        const results = [];
        for (const protocol of protocols)
          for (const amountMinor of [10, 1_000]) {
            const transfer = { toAccountId: ben.accountId, amountMinor, protocol };
            const { status, body } = await sendTransfer(ann, transfer, `${protocol}-of-${amountMinor}`);
            results.push({ status, body });
          }
        return results;
      };
      const before = await sendAll();
      expect(before.map(({ status }) => status)).toEqual(protocols.flatMap(() => [201, 409]));
      await tristate(['down', '--state', shop.stateFolder]);
      await shop.start();
      expect(await sendAll()).toEqual(before);
      expect([await ann.latestBalanceMinor(), await ben.latestBalanceMinor()]).toEqual([60, 40]);
      expect(await shop.verify()).toMatchObject({ ok: true });
    }));
});

describe('the correcting entries of 0884aa92', () => {
  it('still count, and the orders that this release has left damaged are repaired once', () => {
    const folder = buildRelease('0884aa92');
    return withFormerShop(folder, async (shop, former) => {
      const run = async (args: string[], program?: string) =>
        expect(await tristate([...args, '--state', shop.stateFolder], program)).toMatchObject({
          exitCode: 0,
        });
      const findDamaged = async () => violatingGids(await shop.verify('--wait', '2')).sort();
      const customer = await Customer.ofOperator(shop);
      const opening = await customer.latestBalanceMinor();
      const [{ sku, priceMinor }] = await plentifulProducts(customer);
      const wrong = ['-f', join(folder, 'examples/releases/wrong.yaml')];
      await run(['release', 'start', ...wrong, '--set', 'services.account.canary.percent=100'], former);
      // The wrong release does not affect TCC, which reserves the money first.
      const affected = ['2pc', '3pc', 'saga'];
      for (const protocol of [...affected, ...affected])
        await customer.postOrder({ items: [{ sku, quantity: 1 }], protocol });
      await run(['release', 'rollback'], former);
      const damaged = await findDamaged();
      expect(damaged).toHaveLength(2 * affected.length);
      for (const gid of damaged.splice(0, affected.length)) await run(['transaction', 'repair', gid], former);
      await run(['down'], former);

      await shop.start();
      expect(await findDamaged()).toEqual(damaged);
      await run(['transaction', 'repair', '--all']);
      expect(await customer.latestBalanceMinor()).toBe(opening - 2 * affected.length * priceMinor);
      expect(await shop.verify()).toMatchObject({ ok: true });
    });
  });
});

describe('a folder that 7acfcf37 has evolved to stage 8', () => {
  it('keeps its write block and its orders, and goes on to stage 10', async () => {
    const former = join(buildRelease('7acfcf37'), 'bootstrap/cli.mjs');
    const evolving = new EvolvingShop();
    await evolving.start(7, former);
    try {
      const state = ['--state', evolving.shop.stateFolder];
      expect(await tristate(['evolve', '--to', '8', ...state], former)).toMatchObject({ exitCode: 0 });
      await tristate(['down', ...state], former);
      await evolving.up(['--stage', '8']);
      expect(await evolving.writableSides()).toEqual(['shop_account']);
      expect(await evolving.evolve('--to', '10')).toMatchObject({ exitCode: 0, invariants: { ok: true } });
      expect(await evolving.evolve('--delete-old')).toMatchObject({ exitCode: 0 });
      expect(await evolving.writableSides()).toEqual(['account']);
      expect(await evolving.customers.audit()).toEqual(correctBooks);
    } finally {
      await evolving.remove();
    }
  });
});

describe(`a rolling upgrade from ${lastRelease}`, () => {
  /** Each coordinator works with callers and participants of both releases. */
  const first = ['inventory-1', 'account-1', 'order-1', 'coordinator-1', 'coordinator-2'];
  const folder = join(buildsFolder, `rolling-${process.pid}`);
  beforeAll(() => copyRelease(buildRelease(lastRelease), folder));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it('loses no order under load', () =>
    withFormerShop(folder, async (shop) => {
      const streams = await openStreams(shop, 12);
      const own = runOf(shop).processes.filter(({ kind }) => kind === 'service' || kind === 'store');
      const names = new Set([...first, ...own.map(({ name }) => name)]);
      expect(names.size).toBe(own.length);
      const products = await listProducts(new ShopClient(shop.url));
      const cheap = products
        .filter(({ available }) => available >= 10_000)
        .sort((a, b) => a.priceMinor - b.priceMinor);
      const probe = await openStream(shop, 1, protocols, cheap.slice(0, 2));
      for (const name of names) {
        await underLoad(streams, replaceProcess(shop, folder, name));
        await waitUntil(`a confirmed order of each protocol after ${name}`, deadlineMs, async () => {
          await probe.place(protocols.length);
          const latest = (await probe.settle()).slice(-protocols.length);
          return latest.every(({ status }) => status === 'CONFIRMED') ? true : undefined;
        });
      }
      await expectOneOutcomeEach(shop, [...streams, probe]);
    }));
});

const stateOf = (shop: TestShop): StateFolder => findStateFolder(shop.stateFolder) as StateFolder;
const runOf = (shop: TestShop): RunRecord => readRunRecord(stateOf(shop)) as RunRecord;

/**
 * Splits this run's port range in two at the console's default port, and returns the larger range. This keeps the
 * launcher of the old release c4cd0cb from assigning the console's port to a service, which would then fail to start.
 */
function portsBesideConsole(shop: TestShop): string {
  const [first, last] = process.env['TRISTATE_PORTS']!.split('-').map(Number);
  const consolePort = shop.port + 10;
  return consolePort - first > last - consolePort
    ? `${first}-${Math.min(consolePort - 1, last)}`
    : `${consolePort + 1}-${last}`;
}

/** Starts a shop of the release in `folder`, and removes it after `use`. */
async function withFormerShop(
  folder: string,
  use: (shop: TestShop, program: string) => Promise<void>,
): Promise<void> {
  const shop = await TestShop.create(10);
  const program = join(folder, 'bootstrap/cli.mjs');
  try {
    // Only options that every release has.
    const args = ['up', '--detach', '--stage', '10', '--port', `${shop.port}`, '--state', shop.stateFolder];
    const { exitCode, stderr } = await tristate(args, program, { TRISTATE_PORTS: portsBesideConsole(shop) });
    if (exitCode !== 0) throw new Error(stderr);
    await use(shop, program);
  } finally {
    await shop.remove();
  }
}

/**
 * Opens a stream of orders for each atomic commit protocol.
 * @param twoPhaseClients a high number makes the release c4cd0cb prepare several 2PC orders as one batch, so that a crash
 *   leaves such a batch for the upgrade to finish
 */
async function openStreams(shop: TestShop, twoPhaseClients: number): Promise<TestCustomer[]> {
  const products = await listProducts(new ShopClient(shop.url));
  const plentiful = products.filter(({ available }) => available >= 10_000);
  const streams: TestCustomer[] = [];
  for (const protocol of protocols) {
    const clients = protocol === '2pc' ? twoPhaseClients : 4;
    streams.push(await openStream(shop, clients, [protocol], plentiful.splice(0, 4)));
  }
  return streams;
}

/** Compares what each customer was told with the tables of all services. */
async function expectOneOutcomeEach(shop: TestShop, streams: readonly TestCustomer[]): Promise<void> {
  const products = await listProducts(new ShopClient(shop.url));
  const deals: Deal[] = [];
  for (const stream of streams) deals.push(...(await stream.settle()));
  const confirmed = streams.flatMap((stream) => stream.confirmed);
  expect(new Set(confirmed.map(({ answer }) => answer?.body['protocol'])).size).toBe(protocols.length);
  const prices = new Map(products.map(({ sku, priceMinor }) => [sku, priceMinor]));
  let violations: string[] = [];
  await waitUntil(
    'books that agree with the answers',
    deadlineMs,
    async () => {
      violations = compareBooks(deals, prices, await readBooks(stateOf(shop), runOf(shop).processes));
      return violations.length === 0 ? true : undefined;
    },
    () => violations.join('\n'),
  );
  await expectOpen(shop);
  expect(await shop.verify()).toMatchObject({ ok: true });
}

/** Places orders until `work` has ended, and one more round. */
async function underLoad(streams: readonly TestCustomer[], work: Promise<void>): Promise<void> {
  const ended = new AbortController();
  const keepPlacing = async (stream: TestCustomer): Promise<void> => {
    while (!ended.signal.aborted) {
      await stream.place(12);
      // The pause bounds the number of orders on a fast machine.
      await delay(Math.random() * 400);
    }
    await stream.place(12);
  };
  await Promise.all([work.finally(() => ended.abort()), ...streams.map(keepPlacing)]);
}

/** Stops a process as Kubernetes would. The launcher of the release starts it again, and finds today's program. */
async function replaceProcess(shop: TestShop, release: string, name: string): Promise<void> {
  const find = () => runOf(shop).processes.find((one) => one.name === name);
  const { pid, port } = find()!;
  useCurrentProgram(release, name.replace(/-\d+$/, ''));
  process.kill(pid, 'SIGTERM');
  await waitUntil(`the new ${name}`, deadlineMs, async () =>
    (find()?.pid ?? pid) !== pid && (await answersOk(port, '/readyz')) ? true : undefined,
  );
}

function openStream(
  shop: TestShop,
  clients: number,
  protocols: string[],
  products: Product[],
): Promise<TestCustomer> {
  const [balances, skus] = [richAccounts(clients), products.map(({ sku }) => sku)];
  return TestCustomer.open(shop.url, {
    ...competingOrders,
    balances,
    protocols,
    skus,
    deadlineMs,
    adminToken: shop.adminToken,
  });
}

/** Kills every process of the shop at a moment at which PostgreSQL has a prepared transaction with such a name. */
async function killAmidOrders(
  shop: TestShop,
  streams: readonly TestCustomer[],
  prepared: RegExp,
): Promise<void> {
  const { launcher, processes } = runOf(shop);
  const port = processes.find(({ name }) => name === 'postgres-1')?.port ?? 0;
  const services = processes.filter(({ name }) => /^(order|inventory|account|coordinator)/.test(name));
  for (const stream of streams) await stream.place(8);
  const end = new AbortController();
  // A client ends by the exception of this callback.
  const placing = Promise.allSettled(
    streams.map((stream) => stream.place(10_000, () => end.signal.throwIfAborted())),
  );
  try {
    await waitUntil('a prepared transaction', deadlineMs, async () => {
      // Paused services cannot finish what the query finds.
      for (const { pid } of services) process.kill(pid, 'SIGSTOP');
      const { rows } = await asSuperuser(stateOf(shop), port, (client) =>
        client.query<{ gid: string }>('SELECT gid FROM pg_prepared_xacts'),
      );
      if (rows.some(({ gid }) => prepared.test(gid))) return true;
      for (const { pid } of services) process.kill(pid, 'SIGCONT');
      return undefined;
    });
  } finally {
    end.abort();
    for (const { pid } of [launcher, ...processes]) process.kill(-pid, 'SIGKILL');
    await placing;
  }
}
