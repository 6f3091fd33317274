import { isMapping, type Mapping } from './mapping.js';

/** Paths of the values whose absence has a meaning, such as "no limit" or "no probe". There, null removes the default. */
export const removableValues = new RegExp(
  `^(${[
    String.raw`services\.[^.]+(\.(routes|calls|participant))?`,
    String.raw`frontDoor\.trustedProxies`,
    String.raw`(pods\.(probes|overrides)|resources\.[^.]+|monitoring\.dashboards\.labels)\..+`,
  ].join('|')})$`,
);

/** Gives the keys that were left blank their defaults, as templates/_values.tpl does for Helm. */
export function withBlanksFilled(values: Mapping, defaults: Mapping, at = ''): Mapping {
  const filled = new Map(Object.entries(values));
  for (const [key, fallback] of Object.entries(defaults)) {
    const value = filled.get(key);
    if (value === undefined && !removableValues.test(at + key)) filled.set(key, fallback);
    if (isMapping(value) && isMapping(fallback))
      filled.set(key, withBlanksFilled(value, fallback, `${at}${key}.`));
  }
  return Object.fromEntries(filled);
}
