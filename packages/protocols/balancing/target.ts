import { fullWeight, type ClientStrategy } from './strategy.js';

/** Instance that can be chosen. */
export interface Target {
  /** HOST:PORT; result of a choice. */
  readonly address: string;
  /** 100 is full weight. */
  readonly weight: number;
  /** Share of the weight during the slow start of a new instance; absent afterwards. */
  readonly slowStartShare?: number;
  /** Set only for a canary: the percentage of its service's requests that all canaries get together, 0 to 100. */
  readonly canaryPercent?: number | undefined;
}

/** Separates the canaries of a service from its stable instances. `percent` is the share of all canaries together. */
export function splitCanaries<Instance extends Pick<Target, 'canaryPercent'>>(
  instances: readonly Instance[],
): { stable: Instance[]; canaries: Instance[]; percent: number } {
  const stable = instances.filter(({ canaryPercent }) => canaryPercent === undefined);
  const canaries = instances.filter(({ canaryPercent }) => canaryPercent !== undefined);
  // The canaries disagree while a change of the share is being rolled out. The lower share is the safer choice.
  const percent = canaries.length === 0 ? 0 : Math.min(...canaries.map((one) => one.canaryPercent ?? 0));
  return { stable, canaries, percent };
}

/** Relative share of the requests for an instance under a strategy. */
export function shareOf(
  { weight, slowStartShare = 1 }: Omit<Target, 'address'>,
  strategy: ClientStrategy,
): number {
  // Round robin ignores configured weights, but not the slow start.
  if (strategy === 'round-robin') return fullWeight * slowStartShare;
  // ip-hash ignores the slow start: each change of the sum of weights would move clients between all
  // instances.
  if (strategy === 'ip-hash') return weight;
  return weight * slowStartShare;
}
