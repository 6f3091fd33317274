import { setTimeout as delay } from 'node:timers/promises';
import type { RequestAction } from '#contract/console/pulse.js';
import { Problem } from '#contract/errors/problem.js';
import type { ListedDisturbance } from '#contract/faults/disturbance.js';
import { workTally } from '../traffic/work-tally.js';
import { TimedFaults } from './timed-faults.js';

interface RequestFault {
  readonly action: RequestAction;
  seen: number;
  hits: number;
}

/**
 * Its multiples spread evenly between 0 and 1, and have no period. So a share is met after few requests, and does not
 * fall into step with a repeating sequence such as quote, prepare, commit.
 */
const goldenRatio = (Math.sqrt(5) - 1) / 2;

export const injectedFailure = new Problem('injected-failure');

/** The faults `slow` and `fail`, which act on a request or call before its work begins. */
export class RequestFaults {
  private readonly faults = new TimedFaults<RequestFault>();

  /** The only check of a request while there is no fault. */
  get isActive(): boolean {
    return this.faults.active.length > 0;
  }

  /** @returns the id of the fault */
  add(action: RequestAction): string {
    return this.faults.add({ action, seen: 0, hits: 0 }, action.forMs);
  }

  /** Ends one fault, or all. @returns the number of requests that were hit; undefined for an unknown id */
  end(id: string | undefined): number | undefined {
    if (id !== undefined) return this.faults.end(id)?.hits;
    return this.faults.endAll().reduce((sum, { hits }) => sum + hits, 0);
  }

  list(name: string): ListedDisturbance[] {
    return this.faults.list().map(({ id, fault: { action }, leftMs }) => ({
      id,
      name,
      verb: action.act,
      ...(action.act === 'slow' && { byMs: action.byMs }),
      share: action.share,
      leftMs,
    }));
  }

  /** Waits for the delays of all faults that hit this request. @returns whether the request may be served */
  async admit(): Promise<boolean> {
    let waitMs = 0;
    let isAdmitted = true;
    for (const fault of this.faults.active) {
      const { action } = fault;
      if ((fault.seen++ * goldenRatio) % 1 >= action.share) continue;
      fault.hits += 1;
      if (action.act === 'slow') waitMs += action.byMs;
      else isAdmitted = false;
    }
    if (waitMs > 0) await delay(waitMs);
    return isAdmitted;
  }
}

/** Those of this process, for all its servers. */
export const requestFaults = new RequestFaults();

/** Subjects the handler of a call to the faults of this process, and counts its results. */
export function withRequestFaults<Request, Reply>(
  handle: (request: Request) => Promise<Reply>,
): (request: Request) => Promise<Reply> {
  const admitFirst = async (request: Request): Promise<Reply> => {
    if (!(await requestFaults.admit())) throw injectedFailure;
    return handle(request);
  };
  return (request) => workTally.watch(requestFaults.isActive ? admitFirst(request) : handle(request));
}
