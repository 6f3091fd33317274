/**
 * At stages 8 and 9 an order is several transactions, and no coordinator finishes it. Its row is written first, and is
 * PENDING until the last step. The gates do not see such an order if its process has crashed, or its client has left.
 */
import { setTimeout as delay } from 'node:timers/promises';

import { Failure } from '#client/failure.js';
import type { Relays } from './pause-orders.js';
import type { RunningShop } from './running-shop.js';
import { isOrderShard, listDatabases, Session, sqlOfServer } from './sql.js';

const pollMs = 20;

export const lacksCoordinator = (stage: number): boolean => stage === 8 || stage === 9;

export class HalfDoneOrders {
  private constructor(
    private readonly shards: readonly Session[],
    private readonly relays: Relays,
  ) {}

  /** At the other stages, the result finds no order. */
  static async open({ stage, clusters }: RunningShop, relays: Relays): Promise<HalfDoneOrders> {
    const found = await Promise.all(
      (lacksCoordinator(stage) ? clusters : []).map(async ({ primary }) => ({
        primary,
        shards: (await listDatabases(sqlOfServer(primary))).filter(isOrderShard),
      })),
    );
    const sessions = found.flatMap(({ primary, shards }) => shards.map((name) => new Session(primary, name)));
    return new HalfDoneOrders(sessions, relays);
  }

  /** Returns the ids of the half-done orders. */
  list(minAgeSeconds = 0): Promise<string[]> {
    const isOld = minAgeSeconds === 0 ? 'true' : `created_at < now() - interval '${minAgeSeconds} s'`;
    return this.askAll(`SELECT id FROM orders.orders WHERE status = 'PENDING' AND ${isOld}`);
  }

  /** Finishes or cancels these orders. An order stays half done if a service does not respond. */
  async resume(ids: readonly string[], isLate: () => boolean): Promise<void> {
    for (const id of ids) if (!isLate()) await this.relays.resume(id);
  }

  /**
   * Runs `cut` at a moment at which no order is half done. An order that begins during the cut shows in the counts
   * afterwards, and the cut is then repeated.
   */
  async withoutAny(cut: () => Promise<void>, isLate: () => boolean): Promise<void> {
    const count = async (): Promise<string> =>
      String(await this.askAll('SELECT count(*) FROM orders.orders'));
    while (!isLate()) {
      const before = await count();
      const ids = await this.list();
      if (ids.length === 0) {
        await cut();
        if ((await count()) === before) return;
      }
      await this.resume(ids, isLate);
      await delay(pollMs);
    }
    const [id] = await this.list();
    if (id !== undefined)
      throw new Failure(
        `The order ${id} stays half done, so no backup was made. Try again when \`status\` shows no fault.`,
      );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.shards.map((session) => session.close()));
  }

  private async askAll(statement: string): Promise<string[]> {
    return (await Promise.all(this.shards.map((session) => session.ask(statement)))).flat();
  }
}
