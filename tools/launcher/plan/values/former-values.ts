import { formerNameNotice, formerNames } from '#contract/former-names.js';
import { isMapping, mappingOf, overlay, valueAt, type Mapping } from './mapping.js';

/** Former values with another unit than their successors. The chart reads them under their own names. */
export const valuesWithOwnUnit: readonly string[] = ['autoscaling.targetCpuPercent'];

/** Moves values from their former names to the current ones, as templates/_former.tpl does for Helm. */
export function withCurrentNames(given: Mapping, notify: (notice: string) => void): Mapping {
  let values = given;
  for (const [former, current] of Object.entries(formerNames.value)) {
    const value = valueAt(given, former);
    if (value === undefined) continue;
    notify(formerNameNotice(former, current));
    if (valuesWithOwnUnit.includes(former)) continue;
    values = without(values, former.split('.'));
    if (value !== null) values = overlay(mappingOf(current, value), values);
  }
  if (valueAt(given, 'services.registry.replicas') !== 0) return values;
  // These values describe a stage below 10, from a time when there was no store and only one database failover.
  return overlay({ store: { replicas: 0 }, services: { 'database-failover': { replicas: 1 } } }, values);
}

function without(values: Mapping, [key = '', ...deeper]: readonly string[]): Mapping {
  const { [key]: inner, ...others } = values;
  return deeper.length > 0 && isMapping(inner) ? { ...others, [key]: without(inner, deeper) } : others;
}
