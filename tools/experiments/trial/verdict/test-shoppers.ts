import { randomInt } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { ZodError } from 'zod';
import type { NewOrder } from '#client/customer-session.js';
import { Failure } from '#client/failure.js';
import type { FrontDoorClient } from '#client/front-door-client.js';
import { isPlentiful, listProducts, preferAvailable, type Product } from '#client/products.js';
import type { Difference } from '#contract/console/experiment.js';
import type { Order } from '#contract/order/schemas.js';
import type { Incident } from './probation.js';
import { absentSku, Shopper, WrongBooks, type Visit } from './shopper.js';

/** Few enough that a shopper sees each product often, and so notices a changing price. */
const productsPerShopper = 12;
const maxQuantity = 1_000;
const restartPauseMs = 1_000;
const strainPauseMs = 1_000;

/** Returns the first 200 products, which include the sold-out product of the standard catalogue. */
export const readCatalogue = (shop: FrontDoorClient): Promise<Product[]> => listProducts(shop, 2);

type Step = (protocol: string | undefined) => Promise<Order | void>;

/** Returns one round of purchases. It takes the paths that the load never takes, since that orders single pieces. */
function planRound(
  rich: Shopper,
  poor: Shopper,
  skus: readonly string[],
  scarce: Product | undefined,
): Step[] {
  const basket = (size: number, maxPieces = 4): NewOrder['items'] =>
    sample(skus, size).map((sku) => ({ sku, quantity: randomInt(maxPieces) + 1 }));
  const buy =
    (shopper: Shopper, items: NewOrder['items']): Step =>
    (protocol) =>
      shopper.buy({ items, protocol });
  const [sku = ''] = sample(skus, 1);
  /** Gives the poor shopper the price of `sku`, less `missingMinor`. */
  const topUp =
    (missingMinor: number): Step =>
    async (protocol) => {
      const amountMinor = (await poor.lookUp(sku)).priceMinor - missingMinor - poor.balanceMinor;
      if (amountMinor > 0) await rich.pay(poor, amountMinor, protocol);
    };
  const tooMany = scarce === undefined ? [] : [{ sku: scarce.sku, quantity: scarce.available + 1 }];
  return [
    buy(rich, basket(2)),
    () => rich.reviewOrder(),
    buy(poor, basket(2)),
    () => poor.reviewOrder(),
    buy(rich, [...basket(1), ...tooMany]),
    buy(rich, basket(randomInt(3, 7), 3)),
    () => rich.reviewOrder(),
    () => rich.misbehave(poor, sku),
    buy(poor, basket(3)),
    buy(rich, basket(1, 30)),
    buy(rich, [...basket(1), { sku: absentSku, quantity: 1 }]),
    topUp(1),
    buy(poor, [{ sku, quantity: 1 }]),
    topUp(0),
    buy(poor, [{ sku, quantity: 1 }]),
    (protocol) => poor.pay(rich, poor.balanceMinor + 1, protocol),
    buy(rich, [...tooMany, ...basket(2)]),
  ];
}

function sample<T>(all: readonly T[], count: number): T[] {
  const rest = [...all];
  return Array.from({ length: Math.min(count, rest.length) }).flatMap(() =>
    rest.splice(randomInt(rest.length), 1),
  );
}

/** Pairs of a rich and a poor shopper, who repeat their round beside the load until they find a difference. */
export class TestShoppers {
  readonly incidents: Incident[] = [];
  readonly differences: Difference[] = [];
  /** The number of orders that the shoppers have placed and checked. */
  purchases = 0;
  private readonly stopping = new AbortController();
  private readonly pairs: Promise<void>[] = [];
  private readonly steps = new Set<Promise<unknown>>();

  /** @param protocol the commit protocol of the load; undefined for the shop's default */
  constructor(
    private readonly protocol: string | undefined,
    private readonly nowMs: () => number,
    /** True while the shop barely keeps up with the load. The shoppers then pause before each step. */
    private readonly isStrained: () => boolean,
  ) {}

  /** Starts further pairs until there are `count`. */
  start(count: number, where: Pick<Visit, 'shop' | 'shelf' | 'hasAddedService'>): void {
    const noteFailure = (reason: string, tookMs: number): void =>
      void this.incidents.push({ reason, dueMs: this.nowMs() - tookMs, doneMs: this.nowMs() });
    const visit = { ...where, noteFailure, stopped: this.stopping.signal };
    while (this.pairs.length < count) this.pairs.push(this.keepShopping(visit));
  }

  /** Waits until the purchases that are under way have been checked. */
  async catchUp(): Promise<void> {
    await Promise.allSettled(this.steps);
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await Promise.all(this.pairs);
  }

  private async keepShopping(visit: Visit): Promise<void> {
    while (!visit.stopped.aborted) {
      try {
        await this.shop(visit);
      } catch (error) {
        if (error instanceof WrongBooks) {
          this.differences.push({ text: error.message, orderId: error.orderId });
          return;
        }
        // The outcome of a purchase may be unknown now, so the pair starts again with new accounts.
        const reason = error instanceof Failure ? error.message : String(error);
        visit.noteFailure(error instanceof ZodError ? 'wrong format of a response' : reason, 0);
        if (!visit.stopped.aborted) await delay(restartPauseMs);
      }
    }
  }

  private async shop(visit: Visit): Promise<void> {
    const products = await readCatalogue(visit.shop);
    const offered = products.some(isPlentiful) ? products.filter(isPlentiful) : preferAvailable(products);
    const skus = sample(offered, productsPerShopper).map(({ sku }) => sku);
    const scarce = products.findLast(({ sku, available }) => available < maxQuantity && !skus.includes(sku));
    const [rich, poor] = [await Shopper.open(visit), await Shopper.open(visit, 1)];
    const { protocol } = await rich.buy({
      items: skus.slice(0, 1).map((sku) => ({ sku, quantity: 2 })),
      protocol: this.protocol,
    });
    // Without a protocol, each refused purchase would damage the shop.
    // 3PC is left out, because a busy machine can make it diverge. It runs the same handlers as 2PC.
    const protocols = [protocol === 'none' ? 'saga' : this.protocol, 'tcc', 'saga', '2pc'];
    for (let round = randomInt(protocols.length); ; round++) {
      for (const [index, step] of planRound(rich, poor, skus, scarce).entries()) {
        if (this.isStrained()) await delay(strainPauseMs);
        if (visit.stopped.aborted) return;
        const running = step(protocols[(round + index) % protocols.length]);
        this.steps.add(running);
        if ((await running.finally(() => this.steps.delete(running))) !== undefined) this.purchases += 1;
      }
    }
  }
}
