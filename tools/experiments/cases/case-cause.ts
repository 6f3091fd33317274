import type { StepMark } from '#contract/console/experiment.js';
import { lanesOf, serviceOf, serviceOfBranch } from '#protocols/trace/lanes.js';
import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import { joined, type Words } from '../phrases.js';
import { tell } from './case-phrases.js';

/** An order uses neither the cache nor the search. */
const besideOrders = ['redis', 'search'];
/** These faults act only on the requests that reach their process while they last. */
const requestVerbs = ['slow', 'fail'];
const maxClauses = 4;

export const labelOf = ({ label, zh = label }: StepMark): Words => ({ en: label, zh });

/**
 * Returns the steps that have acted on the orders with these events. If a failpoint has left an event, the trace is a
 * proof, and only the steps with an event count. Without events, no step can be ruled out.
 */
export function selectTouching(marks: readonly StepMark[], events: readonly ProtocolEvent[]): StepMark[] {
  if (events.length === 0) return [...marks];
  const hasEvent = ({ verb, label, targets }: StepMark): boolean =>
    events.some(({ process, what }) =>
      what.kind === 'fault'
        ? verb === 'fault' && label.includes(`${what.point}=${what.action}`)
        : what.kind === 'crashed' && targets.includes(process),
    );
  if (marks.some((mark) => mark.verb === 'fault' && hasEvent(mark))) return marks.filter(hasEvent);
  const lanes = lanesOf(events);
  return marks.filter(({ verb, targets }) => {
    if (verb === 'fault') return false;
    if (requestVerbs.includes(verb)) return targets.some((name) => lanes.includes(name));
    return targets.length === 0 || targets.some((name) => !besideOrders.includes(name));
  });
}

/** Names the cause in one sentence: the mishaps in the trace, or else the steps that have acted on the order. */
export function tellCause(marks: readonly StepMark[], events: readonly ProtocolEvent[]): Words {
  const mishaps = events.flatMap((event) => tellMishap(event, events) ?? []);
  const distinct = [...new Map(mishaps.map((one) => [one.en, one])).values()];
  // The last mishap is the consequence, which a long list must not lose.
  const clauses =
    distinct.length > maxClauses ? [...distinct.slice(0, maxClauses - 1), ...distinct.slice(-1)] : distinct;
  const list = (parts: readonly Words[]): Words =>
    joined(...parts.flatMap((part, index) => (index === 0 ? [part] : [tell.nextClause, part])));
  if (clauses.length > 0) return tell.cause(list(clauses));
  return marks.length > 0 ? tell.likelyCause(list(marks.map(labelOf))) : tell.unknownCause;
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
