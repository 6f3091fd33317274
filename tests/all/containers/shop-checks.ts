import assert from 'node:assert/strict';
import { ControlClient } from '#client/control-client.js';
import { CustomerSession } from '#client/customer-session.js';
import type { Cluster } from '#client/database-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { listPlentifulProducts } from '#client/products.js';
import { TestCustomer } from '../../support/customer/test-customer.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import { backUp, emptyServers, restore, returnToFirstSet, withBackupFile } from './backups.js';
import { loadThroughConsole, orderThroughConsole } from './console-checks.js';
import type { Containers } from './containers.js';
import { ProcessFaults } from './process-faults.js';

/** Real servers on a busy machine. */
const deadlineMs = 120_000;
const ordersAtOnce = 4;

/** Checks of the shop in containers, also after containers were killed. */
export class ShopChecks {
  private readonly frontDoor: FrontDoorClient;
  private readonly control: ControlClient;
  private readonly faults: ProcessFaults;

  constructor(
    private readonly containers: Containers,
    private readonly adminToken: string,
  ) {
    this.frontDoor = new FrontDoorClient(containers.url);
    this.control = new ControlClient(this.frontDoor, adminToken);
    this.faults = new ProcessFaults(containers, this.frontDoor, this.control);
  }

  /** Checks on demand need minutes, and find little that the tests without containers miss. */
  all(): [name: string, check: () => Promise<void> | void, when?: 'on demand'][] {
    return [
      [
        'containers have no capabilities, and only this machine reaches the front door and the console',
        () => this.hardened(),
      ],
      ['a visitor orders through the console', () => orderThroughConsole(this.containers)],
      [
        'an operator starts a load test through the console',
        () => loadThroughConsole(this.containers, this.adminToken),
        'on demand',
      ],
      ['the cache fills, and Redis refuses a client without the password', () => this.cached()],
      ['two replicas follow the primary', () => this.replicated()],
      [
        'nginx sends no request to a killed instance, and uses it again after its restart',
        () => this.followed(),
        'on demand',
      ],
      [
        'after a crash of the primary a replica is promoted, and the old primary becomes a replica',
        () => this.failedOver(),
      ],
      ['a crash fault ends process 1, and the engine restarts its container', () => this.faults.crash()],
      ['a pause fault silences process 1, which then continues', () => this.faults.pause(), 'on demand'],
      ['a backup returns while a customer buys, and onto emptied servers', () => this.restored()],
      ['all invariants hold', () => this.conserved()],
      ['a service ends at SIGTERM', () => this.stopped()],
      ['the process that configures nginx outlives a restart of nginx', () => this.outlivedNginx()],
      // This gives the services new addresses, so it also shows that the restarted nginx reloads.
      ['the services change from gRPC to the RPC, and confirm orders', () => this.changed()],
    ];
  }

  private hardened(): void {
    for (const { name, hardened, user, published } of this.containers.inspect()) {
      if (/secrets/.test(name)) continue;
      assert.ok(hardened, `${name} has a writable root file system, or rights that it does not need`);
      assert.match(user, /^[1-9]\d*/, `${name} runs as root`);
      if (published.length > 0) assert.match(name, /nginx|console|prometheus/);
      for (const address of published) assert.equal(address, '127.0.0.1');
    }
  }

  private async cached(): Promise<void> {
    const { containers } = this;
    assert.match(containers.execute('redis', 'redis-cli', 'dbsize'), /^NOAUTH/);
    const [product] = await listPlentifulProducts(this.frontDoor, 1);
    assert.ok(product !== undefined);
    const listKeys = 'REDISCLI_AUTH=$(cat /run/tristate/redis/password) redis-cli --scan';
    await waitUntil('the product is in Redis', deadlineMs, async () => {
      await this.frontDoor.call({ method: 'GET', path: `/api/products/${product.sku}` });
      return containers.execute('redis', 'sh', '-c', listKeys).includes(product.sku) || undefined;
    });
  }

  private async replicated(): Promise<void> {
    await this.cluster(
      'two replicas',
      ({ members }) => members.filter(({ role }) => role === 'replica').length === 2,
    );
  }

  private async followed(): Promise<void> {
    this.containers.kill('inventory-1');
    await this.servedBy(['inventory-2']);
    this.containers.start('inventory-1');
    await this.servedBy(['inventory-1', 'inventory-2']);
  }

  private async failedOver(): Promise<void> {
    const { epoch, primary } = await this.cluster('a primary', (view) => view.primary !== null);
    assert.ok(primary !== null);
    const orders = await this.newCustomer();
    let ordering = true;
    const workers = Array.from({ length: ordersAtOnce }, async () => {
      while (ordering) await orders();
    });
    this.containers.kill(primary);
    const promoted = await this.cluster('a promotion', (view) => view.epoch > epoch && view.primary !== null);
    assert.notEqual(promoted.primary, primary);
    await waitUntil('an order is confirmed', deadlineMs, async () => ((await orders()) ? true : undefined));
    ordering = false;
    await Promise.all(workers);
    this.containers.start(primary);
    await this.cluster('two replicas again', ({ members }) =>
      members.every(({ name, role }) => role === (name === promoted.primary ? 'primary' : 'replica')),
    );
  }

  private async restored(): Promise<void> {
    const { containers } = this;
    const customer = await TestCustomer.open(containers.url, { checksStock: false, deadlineMs });
    assert.equal((await customer.order()).status, 'CONFIRMED');
    await withBackupFile(async (file) => {
      const buyer = await TestCustomer.open(containers.url, { checksStock: false, deadlineMs });
      await buyer.during(() => backUp(containers, file), { pauseMs: 100 });
      const { length: confirmed } = buyer.confirmed.filter(({ kind }) => kind === 'order');
      await buyer.during(() => restore(containers, file), { pauseMs: 1_000 });
      assert.ok((await returnToFirstSet(containers)) > confirmed);
      await emptyServers(containers);
      await restore(containers, file);
    });
    await customer.during(() => this.replicated(), { pauseMs: 250 });
    await customer.requireCorrectBooks();
  }

  private async conserved(): Promise<void> {
    await waitUntil('the invariants hold', deadlineMs, async () => {
      const verdict = await this.control.invariants(0).catch(() => undefined);
      return verdict?.ok === true ? true : undefined;
    });
  }

  private async changed(): Promise<void> {
    this.containers.changeTransport('rpc');
    // The new containers have other addresses, which nginx knows some seconds later.
    await waitUntil('an order is confirmed', deadlineMs, async () => {
      const order = await this.newCustomer().catch(() => undefined);
      return (await order?.()) === true ? true : undefined;
    });
    const { processes } = await this.control.topology();
    assert.ok(processes.some(({ rpcAddress }) => rpcAddress !== undefined));
    await this.conserved();
  }

  private async outlivedNginx(): Promise<void> {
    const restarts = this.containers.restarts('front-door');
    this.containers.kill('nginx');
    this.containers.start('nginx');
    await this.servedBy(['inventory-1', 'inventory-2']);
    // Only a running container can read a file.
    assert.match(this.containers.read('front-door', '/run/nginx/nginx.conf'), /upstream order/);
    assert.equal(this.containers.restarts('front-door'), restarts);
  }

  private stopped(): void {
    assert.equal(this.containers.stop('account-2'), 0);
  }

  private cluster(what: string, isWanted: (view: Cluster) => boolean): Promise<Cluster> {
    let seen: Cluster | undefined;
    return waitUntil(
      what,
      deadlineMs,
      async () => {
        seen = await this.control.database.poll();
        return seen !== undefined && isWanted(seen) ? seen : undefined;
      },
      () => `At last: ${JSON.stringify(seen)}`,
    );
  }

  /** Resolves when exactly these instances respond to twenty consecutive reads of a product. */
  private async servedBy(names: readonly string[]): Promise<void> {
    await waitUntil(`${names.join(', ')} answers`, deadlineMs, async () => {
      const seen = new Set<string>();
      for (let turn = 0; turn < 20; turn += 1) {
        const answer = await this.frontDoor.call({ method: 'GET', path: '/api/products/NO-SUCH-SKU' });
        seen.add(answer.kind === 'answer' ? answer.servedBy : '');
      }
      return [...seen].sort().join() === names.join() ? true : undefined;
    });
  }

  /** @returns a function that places one order, and returns whether it is confirmed */
  private async newCustomer(): Promise<() => Promise<boolean>> {
    const customer = await CustomerSession.open(this.frontDoor);
    const [product] = await listPlentifulProducts(this.frontDoor, 1);
    const items = [{ sku: product?.sku ?? '', quantity: 1 }];
    return async () => (await customer.placeOrder({ items })).outcome === 'CONFIRMED';
  }
}
