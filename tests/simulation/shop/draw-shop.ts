import type { Random } from '#simulator/kernel/random.js';
import type { Portion } from './orders-to-place.js';

/** Order of a customer, and its time. */
export interface Wish {
  readonly key: number;
  readonly atMs: number;
  /** Sends two identical requests at once, under one key. */
  readonly isTwin: boolean;
  readonly portions: readonly (readonly Portion[])[];
}

/** Small shop with many conflicts: few rows, little stock, and several orders at once. */
export interface ShopPlan {
  readonly coordinators: number;
  /** Processes of each participant, with a common database. */
  readonly copies: number;
  readonly opening: readonly (readonly number[])[];
  readonly wishes: readonly Wish[];
}

const maxWishes = 5;
/** In a rush so many orders arrive at once. Otherwise the last participant rarely gets a set. */
const rushWishes = 10;

export function drawShop(random: Random): ShopPlan {
  const coordinators = random.chance(0.8) ? 2 : 1;
  const copies = random.chance(0.4) ? 2 : 1;
  const skus = 1 + random.below(3);
  const accounts = 1 + random.below(2);
  const isRush = random.chance(0.1);
  const isRich = random.chance(isRush ? 0.9 : 0.4);
  const fill = (count: number): number[] =>
    Array.from({ length: count }, () => (isRich ? 20 : 1 + random.below(7)));
  const placedWithinMs = isRush ? 0 : random.pick([0, 50, 500, 2_500]);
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
      isTwin: random.chance(0.2),
      // A withdrawn order is rejected by its own branch, the last one, after all others have run.
      portions: [stock, money, [{ row: key, amount: random.chance(0.1) ? 2 : 1 }]],
    };
  });
  const opening = [fill(skus), fill(accounts), wishes.map(() => 1)];
  return { coordinators, copies, opening, wishes };
}
