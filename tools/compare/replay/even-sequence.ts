import type { LoadPlan, RequestKind } from '#load/load-plan.js';
import { uniform } from '#load/schedule/request-mix.js';

const goldenRatio = (Math.sqrt(5) - 1) / 2;
const length = 4_181;
const offsetPurpose = 8;

/** A number from 0 to below 1. Any run of successive numbers covers that range evenly (Knuth, TAOCP 6.4, theorem S). */
export function evenShare(number: number, offset = 0): number {
  return (offset + number * goldenRatio) % 1;
}

/** Returns an order of the requests in which even a short run has each path's share. By chance, it would have twice the slow requests, or none. */
export function evenSequence(kinds: readonly RequestKind[], seed: number): LoadPlan['sequence'] {
  const total = kinds.reduce((sum, { weight }) => sum + weight, 0);
  const offset = uniform(seed, 0, offsetPurpose);
  return Array.from({ length }, (_, number) => {
    let [kind, place] = [0, total * evenShare(number, offset)];
    while (kind < kinds.length - 1 && place >= (kinds[kind]?.weight ?? 0))
      place -= kinds[kind++]?.weight ?? 0;
    return { kind, choice: place / (kinds[kind]?.weight ?? 1) };
  });
}
