/**
 * The order in which a rollout replaces the workloads, under `npm run deploy` and under a plain `helm upgrade`. Services
 * with several instances come first, so that a mistake in shared code stops the rollout where it costs no request. A
 * service comes before its callers. The control plane is the last service, because the others announce their end through
 * it. `*` stands for the monolith and for added services.
 */
const rolloutOrder: readonly string[] = [
  ...['account', 'inventory', '*', 'coordinator', 'order', 'search'],
  ...['store', 'database-failover', 'control-plane', 'front-door', 'console', 'traffic'],
];

/** Returns the position of a workload in a rollout, from 0. */
export function rolloutRankOf(component: string): number {
  return rolloutOrder.indexOf(rolloutOrder.includes(component) ? component : '*');
}
