import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import type { Progress } from '#bootstrap/shared/progress.mjs';
import type { Mapping } from '#launcher/plan/values/mapping.js';
import { repositoryRoot } from '#launcher/repository.js';
import { requirePgbench } from '../find-tools.js';
import { describeMachine, type Machine } from '../report/machine.js';
import { describeRounds, spread, spreadOfRatios, tableOf, type Table } from '../report/section.js';
import { withShop } from '../shop/with-shop.js';
import { coordinatedStage, warmUpClients } from './order-bench.js';
import { OrderMeasure } from './order-measure.js';
import type { RoundOptions } from './order-options.js';

type Side = 'without' | 'with';

export interface AddedServiceResult {
  readonly machine: Machine;
  readonly seconds: number;
  readonly warmUpSeconds: number;
  /** Each side has the orders per second of its rounds. */
  readonly cases: readonly ({ readonly clients: number } & Record<Side, number[]>)[];
}

/** Loads the default shop and a shop with `examples/shipping` alternately. */
export async function benchAddedService(
  options: RoundOptions,
  progress: Progress,
): Promise<AddedServiceResult> {
  const { clients, rounds, seconds, warmUp } = options;
  const machine = describeMachine({});
  const withMeasure = (values: Mapping, work: (measure: OrderMeasure) => Promise<void>): Promise<void> =>
    withShop({ stage: coordinatedStage, progress, values }, async (shop) => {
      const measure = await OrderMeasure.prepare(shop, requirePgbench());
      try {
        await progress.step('warm-up', () => measure.placeOrders('saga', warmUpClients, warmUp));
        await work(measure);
      } finally {
        measure.close();
      }
    });
  const cases: AddedServiceResult['cases'] = clients.map((count) => ({
    clients: count,
    without: [],
    with: [],
  }));
  const alternate = async (measures: Record<Side, OrderMeasure>): Promise<void> => {
    for (let round = 1; round <= rounds; round++)
      for (const one of cases)
        for (const side of ['without', 'with'] as const) {
          const title = `${side} shipping, clients: ${one.clients}, round ${round} of ${rounds}`;
          const load = await progress.step(title, () =>
            measures[side].placeOrders('saga', one.clients, seconds),
          );
          one[side].push(load.perSecond);
        }
  };
  const shipping = parse(
    readFileSync(join(repositoryRoot, 'examples/shipping/values.yaml'), 'utf8'),
  ) as Mapping;
  await withMeasure({}, (without) => withMeasure(shipping, (added) => alternate({ without, with: added })));
  return { machine, seconds, warmUpSeconds: warmUp, cases };
}

export function addedServiceTable(result: AddedServiceResult): Table {
  const method =
    'The default shop and a shop with `examples/shipping` run side by side, and are loaded alternately with sagas. ' +
    describeRounds(result.cases[0]?.with.length ?? 0, result);
  return tableOf(method, result.cases, {
    clients: ({ clients }) => clients,
    'orders/s without shipping': (one) => spread(one.without),
    'orders/s with shipping': (one) => spread(one.with),
    'with ÷ without': (one) => spreadOfRatios(one.with, one.without),
  });
}
