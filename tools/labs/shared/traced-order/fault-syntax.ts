import { parseDuration } from '#input/duration.js';
import { closeNames } from '#input/hints.js';
import { plainName } from '#input/names.js';
import {
  actionsAt,
  failpoints,
  faultActions,
  hasFormOfFailpoint,
  type Failpoint,
  type FaultAction,
} from '#protocols/commit/failpoints.js';

/** A fault as it is written on the command line. */
export interface WrittenFault {
  readonly point: Failpoint;
  readonly action: FaultAction;
  readonly durationMs?: number;
  readonly process?: string;
  /** The first time that it acts, counted from 1. */
  readonly nth: number;
  /** Acts each time from then on, until its time to live is over; else once. */
  readonly repeated: boolean;
}

export type ParsedFault = { ok: true; fault: WrittenFault } | { ok: false; problem: string };

export const faultForm = 'POINT=ACTION[:DURATION_MS][@PROCESS][#NTH[+]]';
const form = /^([^=]*)=([^:@#]*)(?::([^@#]*))?(?:@([^#]*))?(?:#(.*))?$/;
const maxDurationMs = 60_000;
const maxNth = 1_000;

/** Reads `coordinator.decision.after-log=pause:3000@coordinator-1#2`. */
export function parseFault(text: string): ParsedFault {
  const match = form.exec(plainName(text));
  if (match === null) return refuse(`A fault is written ${faultForm}, for example ${example}`);
  const [, point = '', action = '', duration, process, nthText = '1'] = match;
  // The shop checks the name of the service.
  if (!hasFormOfFailpoint(point)) {
    // There are too many failpoints to list them.
    const [near] = closeNames(point, failpoints);
    const hint =
      near === undefined
        ? `A fault looks like ${example}; see docs/guide/faults.md.`
        : `Did you mean ${near}?`;
    return refuse(`There is no failpoint ${point || '(empty)'}. ${hint}`);
  }
  const allowed = actionsAt(point);
  const known = faultActions.find((name) => name === action);
  if (known === undefined || !allowed.includes(known)) {
    return refuse(`${action || '(nothing)'} cannot happen at ${point}; there are ${allowed.join(', ')}`);
  }
  const durationMs =
    duration === undefined ? undefined : wholeNumber(String(parseDuration(duration)), maxDurationMs);
  if (durationMs === 'wrong' || (durationMs !== undefined && !hasDuration(known))) {
    return refuse(
      hasDuration(known)
        ? `A duration is a whole number of ms up to ${maxDurationMs}, such as 500 or 3s, not ${duration}`
        : `Only a pause and a delay have a duration, not ${known}`,
    );
  }
  if (process !== undefined && !/^[a-z][a-z0-9]*(-[a-z][a-z0-9]*)*(-\d+)?$/.test(process)) {
    return refuse(
      `A process is named like coordinator-1, and all of a service like coordinator, not ${process || '(empty)'}`,
    );
  }
  const nth = wholeNumber(nthText.replace(/\+$/, ''), maxNth);
  if (nth === 'wrong') {
    return refuse(`#NTH is a whole number from 1 to ${maxNth}, with + for every time from then on`);
  }
  return {
    ok: true,
    fault: {
      point,
      action: known,
      nth,
      repeated: nthText.endsWith('+'),
      ...(durationMs !== undefined && { durationMs }),
      ...(process !== undefined && { process }),
    },
  };
}

const example = 'coordinator.decision.after-log=crash';

function refuse(problem: string): ParsedFault {
  return { ok: false, problem };
}

function hasDuration(action: FaultAction): boolean {
  return action === 'pause' || action === 'delay';
}

function wholeNumber(text: string, max: number): number | 'wrong' {
  const value = Number(text);
  return /^\d+$/.test(text) && value >= 1 && value <= max ? value : 'wrong';
}
