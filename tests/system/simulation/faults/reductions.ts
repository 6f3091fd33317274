import { calmNetwork, type FaultPlan } from '../kernel/fault-plan.js';
import type { ShopPlan } from '../shop/draw-shop.js';

/**
 * Part of a schedule that can be omitted: `loss`, `repeats`, `lateness`, `statement-failures`, `slow-statements`,
 * `twins`, `separate-clusters`, `fault-1`, `incident-0`, `outage-0`, `order-2`.
 */
export type Reduction = string;

/** Content of a schedule from a seed. */
export interface Drawn {
  readonly shop: ShopPlan;
  readonly faults: FaultPlan;
}

/** All parts that can be omitted, from the largest. */
export function reductionsOf({ shop, faults }: Drawn): Reduction[] {
  return [
    'loss',
    'repeats',
    'lateness',
    'statement-failures',
    'slow-statements',
    'twins',
    ...(shop.outages === undefined ? [] : ['separate-clusters']),
    ...faults.incidents.map((_, index) => `incident-${index}`),
    ...(shop.outages ?? []).map((_, index) => `outage-${index}`),
    ...[...faults.armed.keys()].map((_, index) => `fault-${index}`),
    ...shop.wishes.map((_, index) => `order-${index}`),
  ];
}

/** Omits the named parts. Unknown names have no effect. */
export function withoutParts({ shop, faults }: Drawn, without: readonly Reduction[]): Drawn {
  if (without.length === 0) return { shop, faults };
  const isKept = (name: Reduction): boolean => !without.includes(name);
  const { network } = faults;
  return {
    shop: {
      ...shop,
      outages: isKept('separate-clusters')
        ? shop.outages?.filter((_, index) => isKept(`outage-${index}`))
        : undefined,
      wishes: shop.wishes
        .filter((_, index) => isKept(`order-${index}`))
        .map((wish, key) => ({ ...wish, key, twinAfterMs: isKept('twins') ? wish.twinAfterMs : undefined })),
    },
    faults: {
      network: {
        latestMs: network.latestMs,
        lossChance: isKept('loss') ? network.lossChance : calmNetwork.lossChance,
        repeatChance: isKept('repeats') ? network.repeatChance : calmNetwork.repeatChance,
        lateChance: isKept('lateness') ? network.lateChance : calmNetwork.lateChance,
      },
      statementFailureChance: isKept('statement-failures') ? faults.statementFailureChance : 0,
      slowStatementChance: isKept('slow-statements') ? faults.slowStatementChance : 0,
      armed: new Map([...faults.armed].filter((_, index) => isKept(`fault-${index}`))),
      incidents: faults.incidents.filter((_, index) => isKept(`incident-${index}`)),
    },
  };
}
