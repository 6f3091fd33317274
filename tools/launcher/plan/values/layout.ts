import type { PostgresLayout, Values } from './values.js';

type LayoutValues = Pick<Values, 'services' | 'postgres'>;

/** Whether accounts, products and orders have a database each, as from stage 8 on. */
export function hasSplitData({ services, postgres }: LayoutValues): boolean {
  return services.monolith.replicas === 0 || postgres.split;
}

/**
 * The layout that is in effect. A monolith with one database has one cluster under either value, so that
 * `evolve` can carry `postgres.layout=separate` from an early stage to the stage that splits the data.
 */
export function layoutOf(values: LayoutValues): PostgresLayout {
  return hasSplitData(values) ? values.postgres.layout : 'shared';
}
