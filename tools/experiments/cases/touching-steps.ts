import type { StepMark } from '#contract/console/experiment.js';
import { baseServiceOf } from '#protocols/trace/effects.js';
import { lanesOf } from '#protocols/trace/lanes.js';
import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';

/** The way of a request through the shop. Its times count from the start of the measurement. */
export interface Passage {
  readonly fromMs: number;
  readonly toMs: number;
  /** Of its orders. Empty for a page, and if no process remembers them. */
  readonly events: readonly ProtocolEvent[];
  /** The instances that have answered, and the servers from which they have read. */
  readonly servers: readonly string[];
  readonly isOrder: boolean;
  /** True if it was slow, failed, or lost data. Only then has it met a fault of a part that records no events. */
  readonly hasSuffered: boolean;
}

/** An order uses neither the cache nor the search. */
const besideOrders = ['redis', 'search'];
/** These steps act only on the requests that their process answers, and so show in the answer. */
const answerVerbs = ['fail', 'lag', 'drain'];
/** A killed process stays away until it has restarted, or until its successor has taken over. */
const afterKillMs = 5_000;
const maxSteps = 6;

/**
 * Returns the steps that have touched a request. Such a step was in force while the request was open, and has left an
 * event, or has hit a process on the request's way. A database, nginx and the network record no events, so their faults
 * count if the request has suffered.
 *
 * @param instances the names of all instances of the services
 */
export function selectTouching(
  marks: readonly StepMark[],
  passage: Passage,
  instances: readonly string[],
): StepMark[] {
  const { events, servers, isOrder, hasSuffered } = passage;
  const way = [...lanesOf(events), ...servers];
  const hasFailpoint = events.some(({ what }) => what.kind === 'fault');
  // An order's events name each instance on its way. Otherwise nginx may have tried another instance first.
  const isRuledOut = (name: string): boolean =>
    (isOrder && besideOrders.includes(baseServiceOf(name))) ||
    (events.length > 0 && instances.includes(name));
  const touches = (mark: StepMark): boolean => {
    const { verb, label, targets, requestedAtMs = mark.fromMs } = mark;
    if (verb === 'fault')
      return events.some(
        ({ what }) => what.kind === 'fault' && label.includes(`${what.point}=${what.action}`),
      );
    if (requestedAtMs > passage.toMs || endOfEffect(mark, marks) < passage.fromMs) return false;
    const isOnWay = targets.some((name) => way.includes(name) && !hasRestarted(mark, name, passage));
    if (isOnWay || verb === 'release' || !hasSuffered || hasFailpoint) return isOnWay;
    if (answerVerbs.includes(verb) || (verb === 'slow' && way.length > 0)) return false;
    return targets.length === 0 || !targets.every(isRuledOut);
  };
  return marks.filter((mark) => mark.acted && mark.verb !== 'no-load' && touches(mark)).slice(-maxSteps);
}

/** A release stays in force after its rollout, until the next release has replaced it. */
function endOfEffect({ verb, fromMs, toMs }: StepMark, marks: readonly StepMark[]): number {
  if (verb === 'release')
    return (
      marks.find((next) => next.verb === 'release' && next.acted && next.fromMs > fromMs)?.toMs ?? Infinity
    );
  return verb === 'kill' ? toMs + afterKillMs : toMs;
}

/** True if a killed process has served a request that began after the kill. */
function hasRestarted({ verb, toMs }: StepMark, name: string, { fromMs, events, servers }: Passage): boolean {
  return (
    verb === 'kill' &&
    fromMs > toMs &&
    (servers.includes(name) || events.some(({ process }) => process === name))
  );
}
