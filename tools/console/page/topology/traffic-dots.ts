import type { NodeCalls } from '#contract/console/live.js';
import { pointAt, type Curve, type Point } from './curve.js';

export type DotOutcome = 'success' | 'failure' | 'timeout';

/** A call on its way. */
export interface Dot {
  readonly outcome: DotOutcome;
  readonly curve: Curve;
  readonly isBackwards: boolean;
  readonly startMs: number;
}

/** Below two seconds together with the time between frames. So a shop that is stopped soon stands still. */
export const hopMs = 1_200;
/** A call without a response stays in its place for this time. */
const stayMs = 1_800;
const timeoutPlace = 0.72;
const failurePlace = 0.86;

const outcomes = ['success', 'failure', 'timeout'] as const;
const maxDots = 400;

/** Calls for one dot: 1, 10 or 100. It falls back only after the traffic has clearly decreased. */
export function dotScale(callsPerSecond: number, before: number): number {
  const dots = (callsPerSecond * hopMs) / 1_000;
  const needed = dots <= maxDots ? 1 : dots <= 10 * maxDots ? 10 : 100;
  return needed < before && dots * 2 > (maxDots * before) / 10 ? before : needed;
}

/** Makes the dots of a frame. Calls that do not fill a dot are kept for the next frame. */
export class DotMaker {
  private readonly rest = new Map<string, number>();

  make(
    { from, to, counts }: NodeCalls,
    line: Pick<Dot, 'curve' | 'isBackwards'>,
    { scale, nowMs, frameMs }: { readonly scale: number; readonly nowMs: number; readonly frameMs: number },
  ): Dot[] {
    return outcomes.flatMap((outcome) => {
      const key = `${from} ${to} ${outcome}`;
      const calls = counts[outcome] + (this.rest.get(key) ?? 0);
      const dots = Math.floor(calls / scale);
      this.rest.set(key, calls - dots * scale);
      // The frame has no times. Equal distances show the rate.
      return Array.from({ length: dots }, (_, index) => ({
        ...line,
        outcome,
        startMs: nowMs + ((index + 0.5) / dots) * frameMs,
      }));
    });
  }
}

/** Undefined before the start, and after the end. */
export function placeOf({ outcome, curve, isBackwards, startMs }: Dot, nowMs: number): Point | undefined {
  const share = shareOf(outcome, (nowMs - startMs) / hopMs);
  return share === undefined ? undefined : pointAt(curve, isBackwards ? 1 - share : share);
}

export function hasEnded({ outcome, startMs }: Dot, nowMs: number): boolean {
  return nowMs - startMs > hopMs + (outcome === 'timeout' ? stayMs : 0);
}

/** A rejected call turns round and returns. A call without a response never arrives. */
function shareOf(outcome: DotOutcome, time: number): number | undefined {
  if (time < 0) return undefined;
  if (outcome === 'timeout') return Math.min(time, timeoutPlace);
  if (time > 1) return undefined;
  if (outcome === 'success') return time;
  return 2 * failurePlace * Math.min(time, 1 - time);
}
