import type { RequestKind } from './load-plan.js';

/** Requests of customers. */
export const scenarios = {
  browse: 'browse the list of products',
  search: 'search for a word in the names of products',
  'hot-sku': 'read one popular product',
  'absent-sku': 'read products that do not exist',
  order: 'order one product, with an idempotency key',
} as const;
export type Scenario = keyof typeof scenarios;
export const scenarioNames = Object.keys(scenarios) as Scenario[];

/** The weight of each scenario in a mix. */
export type ScenarioWeights = Readonly<Partial<Record<Scenario, number>>>;

export const defaultWeights: ScenarioWeights = {
  browse: 40,
  search: 15,
  'hot-sku': 30,
  'absent-sku': 5,
  order: 10,
};

export interface WeightedScenario {
  readonly scenario: Scenario;
  readonly weight: number;
}

export const maxWeight = 1_000_000;

export function toMix(weights: ScenarioWeights): WeightedScenario[] {
  return scenarioNames.flatMap((scenario) => {
    const weight = weights[scenario];
    return weight === undefined ? [] : [{ scenario, weight }];
  });
}

/** Data of the shop for the requests. */
export interface ShopWindow {
  readonly skus: readonly string[];
  /** Words from the names of products. */
  readonly words: readonly string[];
}

const pages = 10;
const pageSize = 20;
const absentSkus = 1_000;
const bodies = 200;

/** @param protocol commit protocol of the orders; by default the one of the shop */
export function kindOf(
  { scenario, weight }: WeightedScenario,
  { skus, words }: ShopWindow,
  protocol?: string,
): RequestKind {
  const read = { name: scenario, weight, method: 'GET', expected: [200] } as const;
  switch (scenario) {
    case 'browse':
      return {
        ...read,
        paths: numbers(pages).map((page) => `/api/products?page=${page + 1}&pageSize=${pageSize}`),
      };
    case 'search':
      return { ...read, paths: words.map((word) => `/api/products?query=${encodeURIComponent(word)}`) };
    case 'hot-sku':
      return { ...read, paths: skus.slice(0, 1).map((sku) => `/api/products/${sku}`) };
    case 'absent-sku':
      return {
        ...read,
        paths: numbers(absentSkus).map((number) => `/api/products/absent-${number}`),
        expected: [404],
      };
    case 'order':
      return {
        name: scenario,
        weight,
        method: 'POST',
        paths: ['/api/orders'],
        bodies: skus
          .slice(0, bodies)
          .map((sku) => JSON.stringify({ items: [{ sku, quantity: 1 }], protocol })),
        // Expected rejections are sold-out products and insufficient funds. A pending order is also an
        // expected response.
        expected: [201, 202, 409, 422],
      };
  }
}

function numbers(count: number): number[] {
  return Array.from({ length: count }, (_, number) => number);
}
