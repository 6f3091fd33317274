import type { StepMark } from '#contract/console/experiment.js';
import { baseServiceOf } from '#protocols/trace/effects.js';
import { serviceOf, serviceOfBranch } from '#protocols/trace/lanes.js';
import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import { formatFigure } from '#rendering/figure-text.js';
import type { Request, StaleRead } from '../figures/observation.js';
import { joined, type Words } from '../phrases.js';
import type { StoredOrder } from './case-books.js';
import type { CaseFacts } from './case-facts.js';
import { listed, tell } from './case-phrases.js';
import { describeSource, type Attempt } from './purchase.js';

const maxMishaps = 4;
/** A branch usually responds within a few milliseconds. */
const minWaitMs = 200;
/** From this number of attempts for each request on, the retries are a load of their own. */
const minAmplification = 2;

export const labelOf = ({ label, zh = label }: StepMark): Words => ({ en: label, zh });

/** Joins the clauses of a cause to one sentence. */
export function tellCause(clauses: readonly Words[]): Words {
  const distinct = [...new Map(clauses.map((one) => [one.en, one])).values()];
  if (distinct.length === 0) return tell.unknownCause;
  return tell.cause(
    joined(...distinct.flatMap((part, index) => (index === 0 ? [part] : [tell.nextClause, part]))),
  );
}

/** Names the faults that have touched a request, and the mishaps in its events. */
export function tellFaults({ marks, passage: { events } }: Pick<CaseFacts, 'marks' | 'passage'>): Words[] {
  // The event of a failpoint says more than its step.
  const steps = marks.filter(({ verb }) => verb !== 'fault' && verb !== 'command');
  const all = events.flatMap((event) => tellMishap(event, events) ?? []);
  const mishaps = [...new Map(all.map((one) => [one.en, one])).values()];
  return [
    ...(steps.length === 0 ? [] : [tell.metSteps(listed(steps.map((mark) => tell.quoted(labelOf(mark)))))]),
    // The last mishap is the consequence, which a long list must not lose.
    ...(mishaps.length > maxMishaps ? [...mishaps.slice(0, maxMishaps - 1), ...mishaps.slice(-1)] : mishaps),
  ];
}

function tellMishap({ process, what }: ProtocolEvent, events: readonly ProtocolEvent[]): Words | undefined {
  const service = serviceOf(process);
  switch (what.kind) {
    case 'fault': {
      // A failpoint is named SERVICE.STEP.MOMENT.
      const [, step = what.point] = what.point.split('.');
      if (what.action === 'drop-request') return tell.neverGot(service, step);
      if (what.action === 'drop-reply') return tell.replyLost(service, step);
      return what.action === 'crash' ? tell.crashed(service) : tell.metFault(service, what.action, step);
    }
    case 'crashed':
      return tell.crashed(service);
    case 'no-response':
      return tell.noResponse(service, serviceOf(what.from));
    case 'threw':
      return tell.threw(process, what.message);
    case 'ended': {
      const request = events.findLast(
        (one) => one.process === process && one.what.kind === 'sent' && one.what.message === 'apply',
      )?.what;
      return what.outcome === 'aborted participant-unavailable' && request?.kind === 'sent'
        ? tell.gaveUp(service, request.to)
        : undefined;
    }
    case 'decided-alone':
      return what.decision === 'aborted' ? tell.abortedAlone(service) : tell.committedAlone(service);
    case 'diverged':
      return tell.diverged(
        what.branches.map((branch) => serviceOfBranch(events, branch) ?? branch).join(', '),
      );
    default:
      return undefined;
  }
}

/** A timeout only invites the retry. The same retry under the same key is charged once, so the keys are the cause. */
export function tellDoubleCharge(stored: readonly StoredOrder[], attempts: readonly Attempt[]): Words[] {
  const charged = stored.filter(({ order }) => typeof order === 'object' && order.status === 'CONFIRMED');
  const keys = [...new Set((charged.length > 1 ? charged : attempts).flatMap(({ key }) => key ?? []))];
  if (keys.length > 1) return [tell.newKeys(listed(keys))];
  return keys.map((key) => tell.keyIgnored(key));
}

export function tellStaleRead({ answer, consistency }: StaleRead): Words[] {
  const source = describeSource(answer.headers);
  if (source === undefined) return [];
  const level = consistency === undefined ? tell.defaultLevel : tell.level(consistency);
  return [
    (answer.headers?.get('x-read-from') === 'cache' ? tell.staleCache : tell.staleReplica)(source, level),
  ];
}

/** Returns the instance for which an order has waited longest, if that wait was unusual. */
export function findLongestWait(
  events: readonly ProtocolEvent[],
): { instance: string; ms: number } | undefined {
  const waits = events.flatMap(({ process, atUs, what: request }) => {
    if (request.kind !== 'sent' || request.branch === undefined) return [];
    const response = events.find(
      (one) =>
        one.process === process &&
        one.atUs > atUs &&
        one.what.kind === 'received' &&
        one.what.branch === request.branch &&
        one.what.message.startsWith(`${request.message}: `),
    );
    if (response?.what.kind !== 'received') return [];
    const instance = request.to === baseServiceOf(request.to) ? response.what.from : request.to;
    return { instance, ms: (response.atUs - atUs) / 1_000 };
  });
  return waits.filter(({ ms }) => ms >= minWaitMs).sort((one, other) => other.ms - one.ms)[0];
}

/** Names what a slow or failed request has waited for, who has answered it, and the retries that competed with it. */
export function tellRequest(facts: CaseFacts, request: Request, all: readonly Request[]): Words[] {
  const wait = findLongestWait(facts.passage.events);
  const { servedBy, status, code, outcome } = request;
  const beside = all.filter(({ dueMs, doneMs }) => dueMs <= request.doneMs && doneMs >= request.dueMs);
  const attempts = beside.reduce((sum, { earlier = [] }) => sum + earlier.length + 1, 0);
  const isRefused = outcome !== 'success' && servedBy !== undefined && code !== undefined;
  return [
    ...tellFaults(facts),
    ...(wait ? [tell.waitedFor(facts.withVersion(wait.instance), formatFigure(wait.ms, 'ms'))] : []),
    ...(isRefused ? [tell.answeredWith(facts.withVersion(servedBy), `${status} ${code}`)] : []),
    ...(beside.length > 1 && attempts >= minAmplification * beside.length
      ? [tell.retries(beside.length, attempts)]
      : []),
  ];
}
