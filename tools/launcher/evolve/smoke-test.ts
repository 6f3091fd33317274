import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';

import { Failure } from '#client/failure.js';
import { describeAnswerWithPeriod, FrontDoorClient } from '#client/front-door-client.js';
import { waitFor } from '#client/wait-for.js';
import {
  readSmokeTestOrders,
  removeSmokeTestOrders,
  smokeTestAccounts,
} from '#database/evolve/smoke-test-orders.js';
import type { Sign } from '#service-kit/auth/tokens.js';
import { placementOf, type PlannedStage } from '../plan/plan.js';
import type { ShopParts } from '../servers/shop-parts.js';
import { resumeOrder } from './resume-order.js';
import type { ShopDatabases } from './shop-databases.js';

/** The timeout for one order, including its retries. It is long enough for a primary to restart. */
const orderTimeoutMs = 30_000;
const retryIntervalMs = 250;
/**
 * How long to wait until the orders can be deleted. The coordinator logs a transaction's end only after it has
 * responded.
 */
const endTimeoutMs = 5_000;
/**
 * The rejections that count as a pass. An order gets these codes only if the services could write to their databases.
 */
const expectedCodes = ['insufficient-funds', 'unknown-account', 'out-of-stock', 'unknown-sku'];

/**
 * Tests a stage by placing orders for accounts that do not exist. Such an order runs through the services and writes to
 * their databases, but is rejected and compensated. Its rows are then deleted.
 */
export class SmokeTest {
  constructor(
    private readonly shop: ShopParts,
    private readonly databases: ShopDatabases,
    private readonly stage: PlannedStage,
  ) {}

  /**
   * Places at least one order in each shard, through nginx.
   * @throws Failure if one of the orders does not get the expected rejection in time
   */
  proveWrites(): Promise<void> {
    const isSharded = placementOf(this.stage.values).orders.length > 1;
    return this.order([this.shop.site.port], isSharded ? smokeTestAccounts : smokeTestAccounts.slice(0, 1));
  }

  /**
   * Places orders directly at each instance that handles orders. This warms up the JIT compiler, so that the requests
   * that are held during the switch do not run cold code.
   */
  warmUp(): Promise<void> {
    const instances = this.stage.plan.services.filter(
      ({ service }) => service === 'monolith' || service === 'order',
    );
    return this.order(
      instances.map(({ httpPort }) => httpPort),
      smokeTestAccounts,
    );
  }

  /**
   * Resumes PENDING smoke-test orders, and then deletes all smoke-test orders, including an interrupted run's orders.
   */
  async removeOrders(): Promise<void> {
    const { shop, stage } = this;
    const placement = placementOf(stage.values);
    const { replicas, database } = stage.values.services.coordinator;
    await this.databases.use(async (connections) => {
      for (const shard of placement.orders)
        for (const { id, status } of await readSmokeTestOrders(connections, shard))
          if (status === 'PENDING') await resumeOrder(shop, stage, id);
      const remove = (): Promise<number> =>
        removeSmokeTestOrders(connections, placement, replicas > 0 ? database : undefined);
      await waitFor(async () => (await remove()) === 0, { timeoutMs: endTimeoutMs });
    });
  }

  private async order(ports: readonly number[], accounts: readonly string[]): Promise<void> {
    const { databases } = this;
    const [product] = await databases.query<{ sku: string }>(
      placementOf(this.stage.values).inventory[0] ?? '',
      'SELECT sku FROM inventory.products ORDER BY available DESC, sku LIMIT 1',
    );
    const sign = await this.openSigner();
    for (const port of ports) {
      const client = new FrontDoorClient(`http://127.0.0.1:${port}`);
      for (const accountId of accounts)
        await this.place(client, sign({ accountId, owner: 'evolve' }), product?.sku ?? 'NONE');
    }
    await this.removeOrders();
  }

  /**
   * Retries an order with the same idempotency key until it gets an expected rejection. After any other 409, such as an
   * aborted order, the next attempt uses a new key.
   */
  private async place(client: FrontDoorClient, token: string, sku: string): Promise<void> {
    const { signal } = this.databases;
    const body = { items: [{ sku, quantity: 1 }], protocol: 'saga' };
    const endMs = performance.now() + orderTimeoutMs;
    signal.throwIfAborted();
    for (let key = randomUUID(); ; await delay(retryIntervalMs, undefined, { signal })) {
      const answer = await client.call({
        method: 'POST',
        path: '/api/orders',
        token,
        body,
        headers: { 'idempotency-key': key },
      });
      const { code = '' } = answer.kind === 'answer' ? (answer.body as { code?: string }) : {};
      if (expectedCodes.includes(code)) return;
      if (answer.kind === 'answer' && answer.status === 409) key = randomUUID();
      if (performance.now() > endMs)
        throw new Failure(
          `A smoke-test order had no outcome after ${orderTimeoutMs / 1_000} s: ${describeAnswerWithPeriod(answer)}`,
        );
    }
  }

  private async openSigner(): Promise<Sign> {
    const pathOf = (name: string): string => join(this.shop.site.state.secretsFolder, name);
    // Import this module lazily. Most launchers never sign a token, and start faster without it.
    const { newSigner } = await import('#service-kit/auth/tokens.js');
    return newSigner(
      readFileSync(pathOf('token-key'), 'utf8').trim(),
      existsSync(pathOf('token-public-key')),
    );
  }
}
