import { assertNever } from '../../assert.js';
import type { CommitProtocol, Effect, Event, Step } from '../messages.js';
import type { AbortCode } from '../phases.js';

/**
 * No protocol: the coordinator calls the services one after another, and logs, retries and undoes nothing. It
 * is the broken baseline for comparison, with two deliberate mistakes:
 *
 * - A rejection stops the sequence. Completed branches stay in place.
 * - A timeout counts as a failure, although the work may have been done.
 */
export interface NoneState {
  readonly branchCount: number;
  /** Branch whose response is pending. */
  readonly branch: number;
  /** The last branch, if it is the order's own record. */
  readonly orderBranch: number | undefined;
}

export const answerTimeoutMs = 1_000;

export const none: CommitProtocol<NoneState> = {
  recovers: false,
  forcesBegin: false,
  presumesAbort: false,
  prepares: false,
  decidesAlone: false,
  voting: undefined,
  initial: (branchCount, isOrder = true) => ({
    branchCount,
    branch: -1,
    orderBranch: isOrder ? branchCount - 1 : undefined,
  }),
  step,
};

function step(state: NoneState, event: Event): Step<NoneState> {
  switch (event.type) {
    case 'begin':
      return call({ ...state, branch: 0 });
    case 'done':
      if (event.phase !== 'apply' || event.branch !== state.branch) return { state, effects: [] };
      if (state.branch + 1 < state.branchCount) return call({ ...state, branch: state.branch + 1 });
      return { state, effects: [{ type: 'reply', outcome: { outcome: 'committed' } }, { type: 'forget' }] };
    case 'refused':
      if (event.phase !== 'apply' || event.branch !== state.branch) return { state, effects: [] };
      return giveUp(state, event.code);
    case 'timer':
      return event.round === state.branch ? giveUp(state, 'participant-unavailable') : { state, effects: [] };
    case 'decided-alone':
      return { state, effects: [] };
    case 'recover':
      return { state, effects: [{ type: 'forget' }] };
    default:
      return assertNever(event);
  }
}

function call(state: NoneState): Step<NoneState> {
  return {
    state,
    effects: [
      { type: 'send', branch: state.branch, phase: 'apply', attempt: 1, code: '' },
      { type: 'schedule', timer: 'timeout', round: state.branch, delayMs: answerTimeoutMs },
    ],
  };
}

/** Undoes nothing. An order learns of the failure through its own branch, which takes back no work. */
function giveUp(state: NoneState, code: AbortCode): Step<NoneState> {
  const { orderBranch: branch } = state;
  const reject: Effect[] =
    branch === undefined ? [] : [{ type: 'send', branch, phase: 'cancel', attempt: 1, code }];
  return {
    state,
    effects: [...reject, { type: 'reply', outcome: { outcome: 'aborted', code } }, { type: 'forget' }],
  };
}
