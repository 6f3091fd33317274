import { randomInt } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type { NewOrder } from '#client/customer-session.js';
import { Failure } from '#client/failure.js';
import type { Credentials } from '#client/open-account.js';
import { isPlentiful, preferAvailable, type Product } from '#client/products.js';
import type { Difference } from '#contract/console/experiment.js';
import type { Check } from './evidence.js';
import { pick, routeChecks, type Tour } from './route-steps.js';
import { absentSku, Shopper } from './shopper.js';
import { Contradiction, Visit, type Surroundings, type Testimony } from './visit.js';

/** Few enough that a shopper buys each product often, and so knows its price. */
const productsPerShopper = 12;
const maxQuantity = 1_000;
const restartPauseMs = 1_000;
const strainPauseMs = 1_000;
/** The checks that follow each purchase although they have enough answers, so that they see later orders too. */
const extraChecksPerPurchase = 3;

type Step = (protocol: string | undefined) => Promise<unknown>;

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
    buy(poor, basket(2)),
    buy(rich, [...basket(1), ...tooMany]),
    buy(rich, basket(randomInt(3, 7), 3)),
    buy(poor, basket(3)),
    buy(rich, basket(1, 30)),
    buy(rich, [...basket(1), { sku: absentSku, quantity: 1 }]),
    topUp(1),
    buy(poor, [{ sku, quantity: 1 }]),
    topUp(0),
    buy(poor, [{ sku, quantity: 1 }]),
    buy(rich, [...tooMany, ...basket(2)]),
  ];
}

function sample<T>(all: readonly T[], count: number): T[] {
  const rest = [...all];
  return Array.from({ length: Math.min(count, rest.length) }).flatMap(() =>
    rest.splice(randomInt(rest.length), 1),
  );
}

/**
 * Pairs of a rich and a poor shopper, who repeat their round beside the load until they find a difference. After each
 * purchase, they check the routes on which evidence is lacking.
 */
export class TestShoppers {
  readonly differences: Difference[] = [];
  /** The story of the first difference. */
  testimony: Testimony | undefined;
  /** The operations in the shop's own OpenAPI document, which a new version may have extended. */
  readonly documentedRoutes = new Set<string>();
  /** The number of orders of their rounds that the shoppers have placed and checked. */
  purchases = 0;
  lacking: readonly Check[] = routeChecks;
  /** True while the verdict must see the latency of the shop without the shoppers' own load. */
  isResting = false;
  private readonly stopping = new AbortController();
  private readonly pairs: Promise<void>[] = [];
  private readonly visits: Visit[] = [];
  private opening: Promise<unknown> = Promise.resolve();
  private readonly steps = new Set<Promise<unknown>>();

  constructor(
    /** The commit protocol of the load; undefined for the shop's default. */
    private readonly protocol: string | undefined,
    private readonly regular: Credentials | undefined,
  ) {}

  /** Starts further pairs until there are `count`. */
  start(count: number, around: Omit<Surroundings, 'stopped'>): void {
    while (this.pairs.length < count) {
      const visit = new Visit({ ...around, stopped: this.stopping.signal });
      this.visits.push(visit);
      // Only the first pair runs the costly checks, so that password hashes never take more than one core.
      const checks = routeChecks.filter(({ isCostly }) => !isCostly || this.pairs.length === 0);
      const pair = this.keepShopping(visit, checks);
      // `stop` throws the error of a pair.
      pair.catch(() => undefined);
      this.pairs.push(pair);
    }
  }

  /** Waits until the steps that are under way have been checked. */
  async catchUp(): Promise<void> {
    await Promise.allSettled(this.steps);
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await Promise.all(this.pairs);
  }

  private async keepShopping(visit: Visit, checks: typeof routeChecks): Promise<void> {
    while (!visit.around.stopped.aborted) {
      try {
        await this.shop(visit, checks);
      } catch (error) {
        if (error instanceof Contradiction) {
          // A read may have missed the order of another pair.
          const others = this.visits.flatMap((one) => (one === visit ? [] : one.exchanges));
          this.testimony ??= { difference: error.difference, exchanges: [...others, ...visit.exchanges] };
          return void this.differences.push(error.difference);
        }
        if (!(error instanceof Failure)) throw error;
        // The outcome of a purchase may be unknown now, so the pair starts again with new accounts.
        if (!visit.around.stopped.aborted) await delay(restartPauseMs);
      }
    }
  }

  private async shop(visit: Visit, checks: typeof routeChecks): Promise<void> {
    const { catalogue, stopped } = visit.around;
    const offered = catalogue.some(isPlentiful) ? catalogue.filter(isPlentiful) : preferAvailable(catalogue);
    const skus = sample(offered, productsPerShopper).map(({ sku }) => sku);
    const scarce = catalogue.findLast(({ sku, available }) => available < maxQuantity && !skus.includes(sku));
    const [rich, poor] = await this.openPair(visit);
    const first = await rich.buy({ items: [{ sku: pick(skus), quantity: 2 }], protocol: this.protocol });
    // Without a protocol, each refused purchase would damage the shop.
    // 3PC is left out, because a busy machine can make it diverge. It runs the same handlers as 2PC.
    const protocols = [first.protocol === 'none' ? 'saga' : this.protocol, 'tcc', 'saga', '2pc'];
    await rich.pay(poor, 1, protocols[0]);
    const noteRoutes: Tour['noteRoutes'] = (routes) =>
      routes.forEach((route) => this.documentedRoutes.add(route));
    const cheap = checks.filter(({ isCostly }) => !isCostly);
    for (let round = randomInt(protocols.length); !stopped.aborted; round++) {
      for (const [index, step] of planRound(rich, poor, skus, scarce).entries()) {
        const protocol = protocols[(round + index) % protocols.length];
        if ((await this.take(visit, undefined, () => step(protocol))) !== undefined) this.purchases += 1;
        const extra = sample(cheap, extraChecksPerPurchase);
        for (const check of checks) {
          if (!this.lacking.includes(check) && !extra.includes(check)) continue;
          const tour = { visit, route: check.route, rich, poor, skus, regular: this.regular, noteRoutes };
          await this.take(visit, check, () => check.run({ ...tour, protocol: pick(protocols) }));
        }
      }
    }
  }

  /** The pairs take turns, because a busy shop sheds password hashes that compete with each other. */
  private openPair(visit: Visit): Promise<[rich: Shopper, poor: Shopper]> {
    const pair = this.opening.then(async (): Promise<[Shopper, Shopper]> => {
      if (visit.around.stopped.aborted) throw new Failure('The shoppers have stopped.');
      visit.isOpening = true;
      return [await Shopper.open(visit), await Shopper.open(visit, 0)];
    });
    this.opening = pair.catch(() => undefined);
    return pair.finally(() => (visit.isOpening = false));
  }

  /** Runs one step, unless the shoppers have been stopped. In a strained shop, it pauses first. */
  private async take(visit: Visit, check: Check | undefined, step: () => Promise<unknown>): Promise<unknown> {
    const { isStrained, stopped } = visit.around;
    while (this.isResting && !stopped.aborted) await delay(strainPauseMs);
    // Most checks are one cheap request, so they need no pause.
    if (!stopped.aborted && isStrained() && (check?.isCostly ?? true)) await delay(strainPauseMs);
    if (stopped.aborted) return undefined;
    visit.check = check;
    const running = step();
    this.steps.add(running);
    return running.finally(() => {
      visit.check = undefined;
      this.steps.delete(running);
    });
  }
}
