import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';

import { Failure } from '#client/failure.js';
import { describeAnswer, FrontDoorClient } from '#client/front-door-client.js';
import { waitFor } from '#client/wait-for.js';
import { readTrialOrders, removeTrialOrders, trialAccounts } from '#database/evolve/trial-orders.js';
import type { Sign } from '#service-kit/auth/tokens.js';
import { placementOf, type PlannedStage } from '../plan.js';
import type { ShopParts } from '../shop-parts.js';
import { resumeOrder } from './resume-order.js';
import type { ShopDatabases } from './shop-databases.js';

/** Time for one order with its retries. It covers the restart of a primary. */
const orderTimeoutMs = 30_000;
const retryIntervalMs = 250;
/** The coordinator logs the end of a transaction after its response. */
const endTimeoutMs = 5_000;
/** The rejections that a trial order gets when every service has written. */
const expectedCodes = ['insufficient-funds', 'unknown-account', 'out-of-stock', 'unknown-sku'];

/** Places the orders that packages/database/evolve/trial-orders.ts describes, and removes them. */
export class TrialCustomer {
  constructor(
    private readonly shop: ShopParts,
    private readonly databases: ShopDatabases,
    private readonly stage: PlannedStage,
  ) {}

  /**
   * Orders once in each shard, through the front door.
   * @throws Failure unless the shop has written these orders
   */
  proveWrites(): Promise<void> {
    const isSharded = placementOf(this.stage.values).orders.length > 1;
    return this.order([this.shop.site.port], isSharded ? trialAccounts : trialAccounts.slice(0, 1));
  }

  /** Runs the code of an order in each process, so that the requests that wait for the switch do not have to compile it. */
  rehearse(): Promise<void> {
    const instances = this.stage.plan.services.filter(
      ({ service }) => service === 'monolith' || service === 'order',
    );
    return this.order(
      instances.map(({ httpPort }) => httpPort),
      trialAccounts,
    );
  }

  /** Finishes and removes the trial orders, also those of an interrupted run. */
  async removeOrders(): Promise<void> {
    const { shop, stage } = this;
    const placement = placementOf(stage.values);
    const { replicas, database } = stage.values.services.coordinator;
    await this.databases.use(async (connections) => {
      for (const shard of placement.orders)
        for (const { id, status } of await readTrialOrders(connections, shard))
          if (status === 'PENDING') await resumeOrder(shop, stage, id);
      const remove = (): Promise<number> =>
        removeTrialOrders(connections, placement, replicas > 0 ? database : undefined);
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

  /** Repeats the order under its key until it has an outcome, as a customer would. */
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
          `A trial order had no outcome after ${orderTimeoutMs / 1_000} s: ${describeAnswer(answer)}.`,
        );
    }
  }

  private async openSigner(): Promise<Sign> {
    const pathOf = (name: string): string => join(this.shop.site.state.secretsFolder, name);
    // Most launchers never sign a token, and start sooner without this module.
    const { newSigner } = await import('#service-kit/auth/tokens.js');
    return newSigner(
      readFileSync(pathOf('token-key'), 'utf8').trim(),
      existsSync(pathOf('token-public-key')),
    );
  }
}
