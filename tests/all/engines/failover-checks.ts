import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import { CustomerSession } from '#client/customer-session.js';
import type { ShopResponse } from '#client/front-door-client.js';
import { listPlentifulProducts } from '#client/products.js';
import type { ShopStatus } from '#launcher/shop/inspect-shop.js';
import { signal } from '#launcher/system/process-table.js';
import { TestCustomer } from '../../support/customer/test-customer.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import type { PatroniForTest } from '../../system/integration/patroni-for-test.js';
import type { CommandLineShop } from './command-line-shop.js';
import { busyPlan, busyStream, loseNothingDuring } from './lose-nothing.js';
import type { PatroniCluster } from './patroni-cluster.js';
import { ask } from './sentinel-redis.js';
import type { StandardEngines } from './standard-engines.js';

const deadlineMs = 120_000;
/** Longer than the time after which a service gives up a silent connection, so that retries meet the waiting commits. */
const stallMs = 14_000;
const productSchema = z.object({ available: z.int() });

export type Check = [name: string, check: () => Promise<string | void>];
type LeaderFault = (leader: PatroniForTest) => Promise<void> | void;

/** Breaks each engine under orders and transfers. No process of the shop may restart. */
export class FailoverChecks {
  private processes: ShopStatus['processes'] = [];

  constructor(
    private readonly engines: StandardEngines,
    private readonly shop: CommandLineShop,
  ) {}

  /** The first check starts the shop. */
  all(): [Check, ...Check[]] {
    return this.engines.clusters.length > 1 ? this.ofTwoClusters() : this.ofOneCluster();
  }

  private ofTwoClusters(): [Check, ...Check[]] {
    const { patroni, ofParticipants } = this.engines;
    return [
      ['two clusters: the shop starts with an address for each database', () => this.start()],
      [
        'two clusters: the leader of account and inventory is killed, and orders stay readable',
        () => this.killLeaders([ofParticipants], '/api/orders'),
      ],
      [
        'two clusters: the leader of orders and coordinator is killed, and products stay readable',
        () => this.killLeaders([patroni], '/api/products'),
      ],
      ['two clusters: both leaders are killed at once', () => this.killLeaders([patroni, ofParticipants])],
    ];
  }

  /** @param survivingPath is read at the level `strong` while these clusters have no leader */
  private async killLeaders(clusters: readonly PatroniCluster[], survivingPath?: string): Promise<string> {
    const { customer } = await this.openQuietCustomer();
    const token = await customer.bearerToken();
    return this.underLoad(async () => {
      const former = await Promise.all(
        clusters.map(async (cluster) => ({ cluster, leader: await cluster.settle() })),
      );
      for (const { leader } of former) leader.kill();
      if (survivingPath !== undefined) {
        const read = { method: 'GET', path: survivingPath, token, headers: { 'x-consistency': 'strong' } };
        const { status, headers } = await this.shop.frontDoor.send(read);
        assert.equal(status, 200);
        assert.match(headers.get('x-read-from') ?? '', /^(orders|inventory)-postgres$/);
      }
      for (const { cluster, leader } of former) {
        await cluster.findLeader(leader);
        leader.start();
      }
      for (const cluster of clusters) await cluster.settle();
    });
  }

  private ofOneCluster(): [Check, ...Check[]] {
    const { patroni } = this.engines;
    const kill: LeaderFault = (leader) => leader.kill();
    const restart: LeaderFault = (leader) => leader.start();
    const killAgent: LeaderFault = ({ agent }) => agent.id && signal(agent.id, 'SIGKILL');
    return [
      ['the shop starts without servers of its own, and reads from the replicas', () => this.start()],
      ['Patroni makes a switchover', () => this.replaceLeader((leader) => patroni.switchOver(leader))],
      ["Patroni's leader is killed", () => this.replaceLeader(kill, restart)],
      [
        'the leader is killed while commits wait for a replica',
        () => this.replaceLeader((leader) => this.stallAndKill(leader), restart),
      ],
      [
        'the leader hangs, and wakes up as a second primary',
        () =>
          this.replaceLeader(
            (leader) => leader.pause(),
            (leader) => leader.resume(),
          ),
      ],
      [
        "only the leader's Patroni is killed, and its PostgreSQL runs on",
        () => this.replaceLeader(killAgent, restart),
      ],
      ["Redis's primary is killed, and its replicas lack an invalidation", () => this.killRedis()],
      ["etcd's leader is killed", () => this.killEtcd()],
      ['without a synchronous replica, a failover loses whole orders only', () => this.loseOrders()],
    ];
  }

  private async start(): Promise<void> {
    await this.shop.start(this.engines.upOptions, this.engines.upVariables);
    const processes = await this.shop.processes();
    const own = processes.filter(({ name }) => /^(postgres|redis|store|database-failover)/.test(name));
    assert.deepEqual(own, []);
    this.processes = processes;
    await this.requireRecovery();
  }

  private replaceLeader(fault: LeaderFault, heal?: LeaderFault): Promise<string> {
    const { patroni } = this.engines;
    return this.underLoad(async () => {
      const leader = await patroni.settle();
      await fault(leader);
      await patroni.findLeader(leader);
      await heal?.(leader);
      await patroni.settle();
    });
  }

  private async stallAndKill(leader: PatroniForTest): Promise<void> {
    await this.engines.patroni.stallReplication(leader);
    await delay(stallMs);
    const waiting = await leader.query(`SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep'`);
    leader.kill();
    assert.ok(waiting.length > 0, 'no commit was waiting');
  }

  /** Two products, because a read of the session would repair the entry that other readers get. */
  private async killRedis(): Promise<string> {
    const { redis } = this.engines;
    const { customer, sku, otherSku } = await this.openQuietCustomer();
    const skus = [sku, otherSku];
    return this.underLoad(async () => {
      const primary = await redis.settle();
      const replicas = redis.servers.filter((server) => server !== primary);
      const [stock = 0, otherStock = 0] = await Promise.all(skus.map((one) => this.readCached(one)));
      const haveEntries = async (): Promise<boolean> => {
        const entries = replicas.flatMap((replica) =>
          skus.map(async (one) => ask(replica, 'GET', await ask(replica, 'KEYS', `*/product:${one}`))),
        );
        return (await Promise.all(entries)).every((entry) => entry.startsWith('V'));
      };
      await waitUntil(
        'the products in both replicas',
        deadlineMs,
        async () => (await haveEntries()) || undefined,
      );
      await redis.cutReplicas(primary, true);
      const items = skus.map((one) => ({ sku: one, quantity: 1 }));
      assert.equal((await customer.placeOrder({ items }, { wait: true })).outcome, 'CONFIRMED');
      assert.ok(await haveEntries(), 'the replicas have got the invalidation');
      primary.process.kill();
      await redis.cutReplicas(primary, false);
      for (const isUp of [false, true])
        await waitUntil(`redis_up ${isUp} in each inventory`, deadlineMs, async () => {
          const answer = await customer.call({ method: 'GET', path: `/api/products/${sku}` });
          if (answer.kind === 'answer') assert.equal(productSchema.parse(answer.body).available, stock - 1);
          return (await this.readRedisUp()).every((one) => one === isUp) || undefined;
        });
      assert.equal(await this.readCached(otherSku), otherStock - 1);
      redis.startServer(primary, (await redis.findPrimary(primary)).port);
      await redis.settle();
    });
  }

  private readRedisUp(): Promise<boolean[]> {
    const inventories = this.processes.filter(({ name }) => name.startsWith('inventory'));
    return Promise.all(
      inventories.map(async ({ port }) => {
        const metrics = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
        return /^\w*redis_up\S* 1$/m.test(metrics);
      }),
    );
  }

  private killEtcd(): Promise<string> {
    const { etcd } = this.engines;
    const { settings } = this.shop.control;
    const change = (jitter: boolean): Promise<unknown> =>
      waitUntil('a stored setting', deadlineMs, () =>
        settings.replace({ cache: { jitter } }).catch(() => undefined),
      );
    return this.underLoad(async () => {
      const leader = await waitUntil("etcd's leader", deadlineMs, () => etcd.findLeader());
      etcd.kill(leader);
      await change(false);
      assert.deepEqual((await settings.read()).settings, { cache: { jitter: false } });
      await etcd.restart(leader);
      await change(true);
    });
  }

  /** The last check, since it leaves the replication asynchronous. */
  private async loseOrders(): Promise<string> {
    const { patroni } = this.engines;
    await patroni.configure({ synchronous_mode: false, maximum_lag_on_failover: 2 ** 30 });
    const leader = await patroni.settle({ isSynchronous: false });
    const busy = await TestCustomer.open(this.shop.frontDoor.url, {
      ...busyPlan,
      allowsLosses: true,
      adminToken: this.shop.adminToken,
    });
    const { customer, sku } = await this.openQuietCustomer();
    const token = await customer.bearerToken();
    const order = (key: string): Promise<ShopResponse> => {
      const body = { items: [{ sku, quantity: 1 }] };
      return this.shop.frontDoor.send({
        method: 'POST',
        path: '/api/orders',
        token,
        body,
        headers: { 'idempotency-key': key },
      });
    };
    const sessions: ShopResponse[] = [];
    const stock = await this.readCached(sku);
    await busy.during(async () => {
      sessions.push(await order('replicated'));
      await busy.untilConfirmed(busyStream.confirmations);
      await patroni.stallReplication(leader);
      await busy.untilConfirmed(busyStream.confirmations);
      sessions.push(await order('lost'));
      await waitUntil(
        'the cached stock',
        deadlineMs,
        async () => (await this.readCached(sku)) === stock - 2 || undefined,
      );
      leader.kill();
      await patroni.findLeader(leader);
      leader.start();
      await patroni.settle({ isSynchronous: false });
    }, busyStream);
    const reads = sessions.map(({ headers }) =>
      this.shop.frontDoor.send({
        method: 'GET',
        path: '/api/orders',
        token,
        headers: { 'x-session': headers.get('x-session') ?? '' },
      }),
    );
    assert.deepEqual(
      (await Promise.all(reads)).map(({ status }) => status),
      [200, 409],
    );
    assert.equal(await this.readCached(sku, stock - 2), stock - 1);
    await this.requireRecovery();
    const found = await busy.audit({ onlyReads: true });
    const lost = [...found.lost, ...found.changed].filter((deal) => deal.includes('was CONFIRMED'));
    assert.ok(lost.length > 0, 'the failover has lost nothing');
    return `${lost.length} of ${busy.confirmed.length} confirmed orders and transfers lost`;
  }

  private async underLoad(work: () => Promise<void>): Promise<string> {
    const busy = await loseNothingDuring(this.shop, work);
    await this.requireRecovery();
    const gap = (busy.writeGapMs() / 1_000).toFixed(1);
    return `${busy.confirmed.length} orders and transfers confirmed, none lost, write gap ${gap} s`;
  }

  /** The invariants hold, the replicas and the cache answer reads, and no process has restarted. */
  private async requireRecovery(): Promise<void> {
    await this.shop.requireInvariants();
    const { customer, sku } = await this.openQuietCustomer();
    await this.readCached(sku);
    const token = await customer.bearerToken();
    const replica = this.engines.clusters.length > 1 ? 'orders-replica' : 'replica';
    await waitUntil('a read from a replica', deadlineMs, async () => {
      const call = { method: 'GET', path: '/api/orders', token, headers: { 'x-consistency': 'monotonic' } };
      return (await this.shop.frontDoor.send(call)).headers.get('x-read-from') === replica || undefined;
    });
    assert.deepEqual(
      (await this.shop.processes()).map(({ pid }) => pid),
      this.processes.map(({ pid }) => pid),
    );
  }

  /** A customer, and two products that the busy ones do not order. */
  private async openQuietCustomer(): Promise<{ customer: CustomerSession; sku: string; otherSku: string }> {
    const { frontDoor } = this.shop;
    const products = await listPlentifulProducts(frontDoor, 1);
    return {
      customer: await CustomerSession.open(frontDoor),
      sku: products.at(-1)?.sku ?? '',
      otherSku: products.at(-2)?.sku ?? '',
    };
  }

  private readProduct(sku: string): Promise<ShopResponse> {
    return this.shop.frontDoor.send({ method: 'GET', path: `/api/products/${sku}` });
  }

  /**
   * @param lostStock no response may show it, not even a stale page during an overload
   * @returns the stock, as soon as the cache answers with a current value
   */
  private readCached(sku: string, lostStock?: number): Promise<number> {
    return waitUntil('a read from the cache', deadlineMs, async () => {
      const { headers, body } = await this.readProduct(sku);
      if (headers.get('x-read-from') !== 'cache') return undefined;
      const { available } = productSchema.parse(body);
      assert.notEqual(available, lostStock, `x-degraded: ${headers.get('x-degraded')}`);
      return headers.has('x-degraded') ? undefined : available;
    });
  }
}
