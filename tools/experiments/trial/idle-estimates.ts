import type { Doubt, IdleEstimate, IdleEstimates } from '#contract/console/experiment.js';
import { classify, type Cause } from '#contract/errors/outcome.js';
import { definitionOf, dependsOnTiming, measureFigure, select, type Figure } from '../figures/catalogue.js';
import { keyOf } from '../figures/figure.js';
import type { Observation, Request } from '../figures/observation.js';
import type { Action, Step } from '../file/experiment.js';
import type { TakenStep } from './timeline.js';

/** A response that takes longer than this, without an injected delay, shows that the machine was slow. */
export const slowResponseMs = 200;
/** The machine kept up with the load if at most this share of the requests before the first fault was slow. */
const maxSlowShare = 0.1;
/** A figure gets no estimate if less than this share of its requests was answered. */
const minAnsweredShare = 0.2;
/** Even on an idle machine, a timeline step such as a kill can take this long to act, so this delay is tolerated. */
const usualStepDelayMs = 200;
/** No killed process serves again within this time, however fast the machine is. */
const minOutageMs = 500;
/** A released version counts as tested only if it served for at least this long before the next release. */
const minReleaseMs = 2_000;
/** These timeline steps last until their processes are ready, which takes longer on a slow machine. */
const startingVerbs = ['restart', 'evolve', 'release'];

/**
 * The doubts (reasons to distrust a trial) that only mean that the trial ran slowly. With any other doubt, no figure
 * can be estimated.
 */
export const slownessDoubts: ReadonlySet<Doubt['code']> = new Set([
  'starved',
  'load-late',
  'step-late',
] as const);

/** Why an attempt has failed. An attempt has no cause if it was only slow, so that the client hedged it. */
type FailureCause = Cause | undefined;

/** True for the failures that a lack of CPU time can cause. */
export const isTimedOut = (cause: FailureCause): boolean =>
  cause === 'timeout' || cause === 'pending' || cause === 'aborted';
export const isShed = (cause: FailureCause): boolean => cause === 'overloaded' || cause === undefined;
/** True for the failures that a lack of CPU time cannot cause. */
const isDeliberate = (cause: FailureCause): boolean => cause === 'rejected' || cause === 'injected';

/** Returns the cause of a request that has not succeeded. A status that the load did not expect counts as a rejection. */
export const causeOf = (request: Request): Cause => classify(request).cause ?? 'rejected';

/**
 * The figures that depend only on the outcomes of requests. They can be recomputed as if the requests that failed
 * because of a slow machine had succeeded.
 */
const outcomeFigures: ReadonlySet<Figure['figure']> = new Set([
  'success-rate',
  'failure-rate',
  'failed-requests',
  'timeouts',
  'throughput',
  'confirmed-orders',
  'amplification',
] as const);

interface SlowTrial {
  readonly seen: Observation;
  readonly steps: readonly TakenStep[];
  readonly timeoutMs: number;
  readonly doubts: readonly Doubt[];
}

type FailureTest = (cause: FailureCause, request: Request) => boolean;

/** The ways in which a slow machine can have affected a request. */
interface Suspicions {
  readonly keptUp: boolean;
  /**
   * True if the request was shed or timed out. A timeout does not count if the shop kept up with the load, and a step
   * of the experiment was blocking requests at that time.
   */
  readonly isUnanswered: FailureTest;
  /**
   * True if a slow machine may have caused the failure. Besides the cases of `isUnanswered`, this covers an error while
   * no timeline step was in effect (from an instance that restarts slowly, for example), and an error that occurred
   * only because a slow shop reacted late to a step.
   */
  readonly isUnexplained: FailureTest;
  /**
   * True if a timeline step began or ended late, and the request was scheduled between the planned and the actual time.
   * The request then ran under different conditions than the experiment intended.
   */
  readonly isShifted: (request: Request) => boolean;
  /** True if the request was due while a step was still starting its processes. */
  readonly isDuringStart: (request: Request) => boolean;
  /** True if the request was slow, or was due after a process had begun to restart. */
  readonly isSlowed: (request: Request) => boolean;
}

/**
 * Estimates what a trial that ran slowly would have counted on an idle machine. Returns undefined if the trial has tested
 * nothing: a timeline step did not take effect, or too few requests were answered.
 */
export function estimateForIdleMachine(
  figures: readonly Figure[],
  trial: SlowTrial,
): IdleEstimates | undefined {
  const { requests } = trial.seen.load;
  const suspicions = findSuspicions(trial);
  const hasSuccess = requests.some(({ outcome }) => outcome === 'success');
  if (!haveStepsActed(trial) || !hasSuccess || !isTested(requests, suspicions)) return undefined;
  const wasOnSchedule = suspicions.keptUp && !requests.some(suspicions.isShifted);
  const estimates = figures.flatMap((figure) => {
    const estimate = estimateFigure(figure, trial.seen, suspicions, wasOnSchedule);
    return estimate === undefined ? [] : [[keyOf(figure), estimate] as const];
  });
  return { keptUp: suspicions.keptUp, wasOnSchedule, figures: Object.fromEntries(estimates) };
}

function haveStepsActed({ steps, doubts, seen }: SlowTrial): boolean {
  const { durationMs } = seen.load.plan;
  if (!doubts.every(({ code }) => slownessDoubts.has(code))) return false;
  // If a step ran late, it may not have overlapped with another step as the timeline intended.
  if (steps.length > 1 && doubts.some(({ code }) => code === 'step-late')) return false;
  return steps.every(({ step, mark }) => {
    const isUnfinished = ['evolve', 'release'].includes(mark.verb) && mark.toMs >= durationMs;
    const isReplacedEarly = mark.verb === 'release' && mark.toMs + minReleaseMs > nextReleaseMs(step, steps);
    return mark.acted && !isUnfinished && !isReplacedEarly && mark.fromMs < (step.atMs + durationMs) / 2;
  });
}

/** Returns the planned time of the first release after `step`, or Infinity. */
const nextReleaseMs = (step: Step, steps: readonly TakenStep[]): number =>
  Math.min(
    ...steps.map(({ step: { action, atMs } }) =>
      action.verb === 'release' && atMs > step.atMs ? atMs : Infinity,
    ),
  );

/** Returns the time at which the effect of a step ends. A bad version keeps running until the next release. */
function endOfEffect({ step, mark }: TakenStep, steps: readonly TakenStep[]): number {
  if (step.action.verb === 'release' && step.action.version !== 'stable') return nextReleaseMs(step, steps);
  return Math.max(mark.toMs, mark.fromMs + minOutageMs);
}

const hasFailed = (request: Request, test: FailureTest): boolean =>
  request.outcome !== 'success' && test(causeOf(request), request);

function isTested(requests: readonly Request[], { isUnanswered, isShifted }: Suspicions): boolean {
  const answered = requests.filter((request) => !hasFailed(request, isUnanswered));
  return (
    answered.length >= minAnsweredShare * requests.length &&
    requests.filter(isShifted).length <= requests.length / 2
  );
}

function findSuspicions({ seen, steps, timeoutMs, doubts }: SlowTrial): Suspicions {
  const addedMs = (action: Action): number =>
    action.verb === 'slow' || action.verb === 'delay' ? action.byMs : 0;
  const blocks = ({ step: { action } }: TakenStep): boolean =>
    ['kill', 'pause', 'lock', 'cut', 'partition', 'fault'].includes(action.verb) ||
    addedMs(action) >= timeoutMs;
  const effects = steps.map((taken) => ({ ...taken, endMs: endOfEffect(taken, steps) }));
  const stepsDuring = ({ dueMs, doneMs }: Request): TakenStep[] =>
    effects.filter(({ step, endMs }) => doneMs >= step.atMs && dueMs <= endMs);
  const isSlow = (request: Request): boolean => {
    const delayMs = stepsDuring(request).reduce((sum, { step }) => sum + addedMs(step.action), 0);
    return request.doneMs - request.dueMs > delayMs + Math.min(slowResponseMs, timeoutMs / 4);
  };
  const firstStepMs = Math.min(...steps.map(({ step }) => step.atMs));
  const early = seen.load.requests.filter(({ dueMs }) => dueMs < firstStepMs - slowResponseMs);
  const sample = early.length > 0 ? early : seen.load.requests;
  const keptUp =
    doubts.every(({ code }) => code !== 'load-late') &&
    sample.filter((request) => isSlow(request) || hasFailed(request, isShed)).length <=
      maxSlowShare * sample.length;
  const isUnanswered: FailureTest = (cause, request) =>
    isShed(cause) || (isTimedOut(cause) && !(keptUp && stepsDuring(request).some(blocks)));
  const cured = keptUp ? [] : effects.filter((effect) => wasCuredEarly(effect, seen, isUnanswered));
  const isAfterUsualReaction = ({ dueMs }: Request): boolean =>
    cured.some(({ mark, endMs }) => dueMs >= mark.fromMs + minOutageMs && dueMs <= endMs);
  // A `slow` step rejects nothing, so it does not explain the errors of a shop that was already overloaded.
  const explainsErrors = ({ step }: TakenStep): boolean => keptUp || step.action.verb !== 'slow';
  const restartMs = Math.min(...steps.map(restartTimeOf));
  return {
    keptUp,
    isUnanswered,
    isUnexplained: (cause, request) =>
      isUnanswered(cause, request) ||
      isAfterUsualReaction(request) ||
      (!isDeliberate(cause) && !stepsDuring(request).some(explainsErrors)),
    isShifted: ({ dueMs }) =>
      steps.some(({ step: { atMs, forMs = Infinity }, mark }) => {
        const isBetween = (plannedMs: number, actualMs: number): boolean =>
          dueMs >= plannedMs + usualStepDelayMs && dueMs < actualMs;
        return isBetween(atMs, mark.fromMs) || isBetween(atMs + forMs, mark.toMs);
      }),
    isDuringStart: ({ dueMs }) =>
      steps.some(
        ({ mark }) =>
          startingVerbs.includes(mark.verb) && dueMs >= mark.fromMs + minOutageMs && dueMs < mark.toMs,
      ),
    isSlowed: (request) => isSlow(request) || request.dueMs >= restartMs,
  };
}

/**
 * True if the errors stopped while the step still lasted, for example because the shop ejected a failing instance. The number
 * of errors then depends on how fast the shop reacted.
 */
function wasCuredEarly(
  { endMs }: { readonly endMs: number },
  { load }: Observation,
  isUnanswered: FailureTest,
): boolean {
  const toMs = Math.min(endMs, load.plan.durationMs);
  return !load.requests
    .filter(({ dueMs }) => dueMs >= toMs - minOutageMs && dueMs < toMs)
    .some((request) => request.outcome !== 'success' && !hasFailed(request, isUnanswered));
}

/**
 * Returns the time at which a process begins to restart because of this step, or Infinity if none does. A killed Redis
 * is ignored, because Redis restarts quickly even on a slow machine.
 */
function restartTimeOf({ step: { action }, mark }: TakenStep): number {
  if (action.verb === 'kill') return mark.targets.every((name) => name === 'redis') ? Infinity : mark.toMs;
  const crashes = action.verb === 'fault' && action.fault.action === 'crash';
  return crashes || startingVerbs.includes(action.verb) ? mark.fromMs : Infinity;
}

function estimateFigure(
  figure: Figure,
  seen: Observation,
  suspicions: Suspicions,
  wasOnSchedule: boolean,
): IdleEstimate | undefined {
  const { isUnanswered, isUnexplained, isShifted, isDuringStart, isSlowed, keptUp } = suspicions;
  const { unit, source, isDamage } = definitionOf(figure);
  const value = measureFigure(figure, seen);
  const { requests } = select(figure, seen);
  if (value === null || dependsOnTiming(figure) || !isTested(requests, suspicions)) return undefined;
  if (source === 'processes' || figure.figure === 'requests')
    return { adjusted: value, min: value, max: value };
  // A busy machine adds slow requests, and may have caused all of them. So only an upper bound can hold.
  if (figure.figure === 'slow-share') return { adjusted: 0, min: 0, max: null };
  if (isDamage) {
    const adjusted = figure.figure === 'half-done-orders' && !keptUp ? 0 : value;
    // An idle machine might have shown more damage. The measured value is an upper limit only if the steps ran on
    // schedule, since damage depends on their order, and only if the figure is not a duration, since durations depend
    // on the speed of the machine.
    return { adjusted, min: adjusted, max: wasOnSchedule && unit !== 'ms' ? value : null };
  }
  const isOutcome = outcomeFigures.has(figure.figure);
  const measureWithout = (test: FailureTest): number =>
    isOutcome ? (measureFigure(figure, withoutFailures(seen, test)) ?? value) : value;
  const withoutUnexplained = measureWithout(isUnexplained);
  const uncertain = requests.filter(
    (request) =>
      (figure.during !== undefined && (isShifted(request) || isDuringStart(request))) ||
      (!isOutcome && (isSlowed(request) || hasFailed(request, isUnexplained))),
  ).length;
  const share = uncertain / requests.length;
  const margin = unit === 'count' ? uncertain : share * (unit === 'percent' ? 100 : value);
  return {
    adjusted: measureWithout(isUnanswered),
    min: Math.max(0, Math.min(value, withoutUnexplained) - margin),
    max: Math.max(value, withoutUnexplained) + margin,
  };
}

/** Returns the observation as if the attempts that match `test` had succeeded. */
function withoutFailures(seen: Observation, test: FailureTest): Observation {
  const { kinds } = seen.load.plan;
  const requests = seen.load.requests.map((request): Request => {
    const earlier = request.earlier?.filter(({ cause }) => !test(cause, request)) ?? [];
    if (!hasFailed(request, test)) return { ...request, earlier };
    const status = kinds[request.kind]?.name === 'order' ? 201 : 200;
    return { ...request, earlier, outcome: 'success', status };
  });
  return { ...seen, load: { ...seen.load, requests } };
}
