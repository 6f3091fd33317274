import type { CommitProtocolName } from '#protocols/commit/catalogue.js';
import type { Random } from '../kernel/random.js';
import { branchCount, type Portion } from './orders-to-place.js';
import type { Outage } from './simulated-cluster.js';

/** Order of a customer, and its time. */
export interface Wish {
  readonly key: number;
  readonly atMs: number;
  readonly protocol: CommitProtocolName;
  /** Delay of a second request under the same key, which does not wait for the response to the first. */
  readonly twinAfterMs: number | undefined;
  /** The order is rejected in its table before its transaction begins. So the last branch refuses, after all others. */
  readonly isWithdrawn: boolean;
  readonly portions: readonly (readonly Portion[])[];
}

/** Small shop with many conflicts: few rows, little stock, and several orders at once. */
export interface ShopPlan {
  readonly coordinators: number;
  /** Processes of each participant, with a common database. */
  readonly copies: number;
  /** Maximum number of open transactions at a coordinator. */
  readonly maxOpen: number;
  /** 3PC: branches that get no decision while the faults last. Random faults alone rarely cause a divergence. */
  readonly cutOff: readonly number[];
  readonly opening: readonly (readonly number[])[];
  readonly wishes: readonly Wish[];
  /** Present if each database has a cluster of its own. */
  readonly outages?: readonly Outage[] | undefined;
}

const maxWishes = 5;
/**
 * The number of orders in a burst, in which all orders arrive at once. With fewer orders, the last participant of the
 * transaction (the order service) would rarely receive several branches in one batch.
 */
const rushWishes = 10;

export function drawShop(random: Random, protocol: CommitProtocolName): ShopPlan {
  const coordinators = random.chance(0.8) ? 2 : 1;
  const copies = random.chance(0.4) ? 2 : 1;
  const skus = 1 + random.below(3);
  const accounts = 1 + random.below(2);
  const isRush = random.chance(0.1);
  const isRich = random.chance(isRush ? 0.9 : 0.4);
  const fill = (count: number): number[] =>
    Array.from({ length: count }, () => (isRich ? 20 : 1 + random.below(7)));
  const maxOpen = random.chance(0.25) ? 1 + random.below(2) : 100;
  const isMixed = protocol !== 'none' && random.chance(0.1);
  const cutOff =
    protocol === '3pc' && random.chance(0.15) ? [random.below(branchCount), random.below(branchCount)] : [];
  const placedWithinMs = isRush ? 0 : cutOff.length > 0 ? 7_000 : random.pick([0, 50, 500, 2_500]);
  const length = isRush ? rushWishes : 1 + random.below(maxWishes);
  const wishes = Array.from({ length }, (_, key): Wish => {
    const first = random.below(skus);
    const stock = [{ row: first, amount: 1 + random.below(3) }];
    const second = random.below(skus);
    if (second !== first && random.chance(0.5)) stock.push({ row: second, amount: 1 + random.below(2) });
    const amount = stock.reduce((sum, portion) => sum + portion.amount, 0);
    const money = [{ row: random.below(accounts), amount }];
    return {
      key,
      atMs: random.between(0, placedWithinMs),
      protocol: isMixed ? random.pick(['saga', 'tcc', '2pc', '3pc'] as const) : protocol,
      twinAfterMs: random.chance(0.3) ? random.between(0, random.pick([0, 30, 1_000])) : undefined,
      isWithdrawn: random.chance(0.05),
      portions: [stock, money, []],
    };
  });
  const opening = [fill(skus), fill(accounts), []];
  return { coordinators, copies, maxOpen, cutOff, opening, wishes };
}

/** A quarter of the shops have a cluster for each database. They fail shortly after an order, alone or together. */
export function drawOutages(random: Random, { wishes }: ShopPlan): Outage[] | undefined {
  if (!random.chance(0.25)) return undefined;
  return Array.from({ length: 1 + random.below(3) }, () => ({
    cluster: random.below(branchCount + 1),
    atMs: (wishes[random.below(wishes.length)]?.atMs ?? 0) + random.between(0, random.pick([30, 150, 1_000])),
    cutOffMs: random.between(0, random.pick([20, 2_000, 5_000])),
    downMs: random.chance(0.85) ? random.between(200, 4_000) : undefined,
  }));
}
