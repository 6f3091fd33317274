/** Strategies of nginx; docs/how-it-works/balancing.md compares them. */
export const frontDoorStrategies = [
  'round-robin',
  'weighted',
  'least-conn',
  'ip-hash',
  'consistent-hash',
  'random-two',
] as const;
export type FrontDoorStrategy = (typeof frontDoorStrategies)[number];

/** Strategies of calls between services. `ip-hash` uses the name of the caller as the client address. */
export const clientStrategies = [...frontDoorStrategies, 'least-request', 'ewma', 'pinned'] as const;
export type ClientStrategy = (typeof clientStrategies)[number];

/** Full weight, and the default. */
export const fullWeight = 100;

export const minWeight = 1;
export const maxWeight = 1_000;
