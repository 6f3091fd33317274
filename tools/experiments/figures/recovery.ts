import type { StepMark } from '#contract/console/experiment.js';
import { hedgeReason } from '#load/retry-policy.js';
import { isRejection } from '#load/wire/response-reader.js';
import { type TimeWindow, type Request } from './observation.js';

const binMs = 500;
const maxTroubledShare = 0.1;
/** A shorter calm before the end of the load does not prove a recovery. */
const minCalmMs = 1_000;
/** A step that lasts to the end of the load ends within this time of it. */
const endSlackMs = 100;

export interface Recovery {
  readonly ms: number;
  /** False: the trouble lasted to the end, and `ms` is a lower bound. */
  readonly isComplete: boolean;
}

/**
 * True if a request shows that the shop has not recovered: it failed, or it needed a retry, even a successful one. A
 * hedged attempt does not count as a retry, and a rejection such as "sold out" does not count as a failure.
 */
const isTroubled = ({ outcome, status = 0, earlier = [] }: Request): boolean =>
  earlier.some(({ reason }) => reason !== hedgeReason) || (outcome !== 'success' && !isRejection(status));

/**
 * The time from the last change of the timeline until nine of ten requests succeed at their first attempt again, in
 * every half second from then on. Undefined without a step, or without a request after it.
 */
export function findRecovery(
  requests: readonly Request[],
  marks: readonly StepMark[],
  window: TimeWindow,
): Recovery | undefined {
  const changes = marks
    .filter(({ acted }) => acted)
    .flatMap(({ fromMs, toMs }) => [fromMs, toMs])
    .filter((atMs) => atMs < window.toMs - endSlackMs);
  if (changes.length === 0) return undefined;
  const sinceMs = Math.max(...changes);
  const bins: (Request[] | undefined)[] = [];
  for (const request of requests)
    if (request.dueMs >= sinceMs) (bins[Math.floor((request.dueMs - sinceMs) / binMs)] ??= []).push(request);
  if (bins.length === 0) return undefined;
  const last = bins.findLast((bin = []) => bin.filter(isTroubled).length > maxTroubledShare * bin.length);
  const untilMs = last?.findLast(isTroubled)?.dueMs;
  if (untilMs === undefined) return { ms: 0, isComplete: true };
  return { ms: Math.round(untilMs - sinceMs), isComplete: window.toMs - untilMs >= minCalmMs };
}
