/** A canary is an instance that runs a second version of its service, and gets a fixed share of the service's requests. */
import { z } from 'zod';
import { fullWeight } from '#protocols/balancing/strategy.js';
import type { Target } from '#protocols/balancing/target.js';
import type { Pulse } from './console/pulse.js';

/** The defaults of the Helm values `services.NAME.canary`. The chart's _canaries.tpl has the same numbers. */
export const canaryDefaults = { replicas: 1, percent: 10 } as const;

/** Returns the name prefix of a service's canaries. Each instance appends its number, as in `account-canary-1`. */
export const canaryName = (service: string): string => `${service}-canary`;

/**
 * Formats an instance's version, such as `0.4.0`. For a canary, it appends the percentage of the service's requests
 * that go to canaries: `0.4.0+slow (canary, 10 %)`.
 */
export function describeVersion({
  version = '',
  canaryPercent,
}: Pick<Pulse, 'version' | 'canaryPercent'>): string {
  return canaryPercent === undefined ? version : `${version} (canary, ${canaryPercent} %)`;
}

/**
 * TRISTATE_CANARIES: the share and the addresses of the canaries, by service. Only the stages without a control plane
 * need this list. At stage 10, the canaries announce themselves in their heartbeats.
 */
export const plannedCanariesSchema = z.record(
  z.string(),
  z.strictObject({
    percent: z.int().min(0).max(100),
    addresses: z.array(z.string().regex(/^[^:\s]+:\d{1,5}$/, 'must be HOST:PORT')),
  }),
);
export type PlannedCanaries = Readonly<z.infer<typeof plannedCanariesSchema>>;

/** Returns the configured instances of a service, followed by its canaries. */
export function plannedTargets(addresses: readonly string[], canaries?: PlannedCanaries[string]): Target[] {
  const toTarget = (address: string): Target => ({ address, weight: fullWeight });
  const ofCanaries = canaries?.addresses.map((one) => ({
    ...toTarget(one),
    canaryPercent: canaries.percent,
  }));
  return [...addresses.map(toTarget), ...(ofCanaries ?? [])];
}
