import { assertNever } from '../../assert.js';
import type { AbortCode } from '../phases.js';

/**
 * Participant of three-phase commit (Skeen, "Nonblocking Commit Protocols", SIGMOD 1981). Unlike in two-phase
 * commit, it never waits without limit. If the coordinator is silent, the timeout transitions of the paper
 * apply: from `waiting` to aborted, from `pre-committed` to committed.
 *
 * - `waiting` ends with pre-commit, which is sent after all branches have voted yes. Until then no branch can
 *   have committed, so an abort is safe.
 * - `pre-committed` means that all branches have voted yes. No branch is aborted any more, so a commit is
 *   safe.
 * - Both rules assume that silence means a crashed coordinator. In a network partition, one participant can
 *   be in `waiting` and another in `pre-committed`, and their decisions differ. The protocol assumes a
 *   network without message loss, and a perfect failure detector. The participant records that it decided
 *   without the coordinator, and reports it.
 *
 * The functions are pure. The caller makes each state durable before it sends the response.
 */
export type ParticipantState =
  /** No message has arrived, or none that has to be recorded. */
  | { readonly at: 'unknown' }
  /** Voted yes: the work is done, and its locks are held. */
  | { readonly at: 'waiting' }
  | { readonly at: 'pre-committed' }
  | { readonly at: 'committed'; readonly alone: boolean }
  /** `code`: reason of the abort, and of the rejection of late messages. */
  | { readonly at: 'aborted'; readonly alone: boolean; readonly code: AbortCode };

export type ParticipantEvent =
  /**
   * `refusal`: reason why the work cannot be done; undefined if it can. It is relevant only in the state
   * `unknown`.
   */
  | { readonly type: 'can-commit'; readonly refusal: AbortCode | undefined }
  | { readonly type: 'pre-commit' }
  | { readonly type: 'do-commit' }
  | { readonly type: 'abort'; readonly code: AbortCode }
  /** The state has lasted for `silenceMs` without another message. */
  | { readonly type: 'silence' };

export type ParticipantAnswer =
  | { readonly result: 'done' }
  | { readonly result: 'refused'; readonly code: AbortCode }
  /** Sent to the coordinator without a request. */
  | { readonly result: 'decided-alone'; readonly outcome: 'committed' | 'aborted' }
  /** No response: the message is impossible in this state, or needs none. */
  | { readonly result: 'silent' };

export interface Decision {
  readonly state: ParticipantState;
  readonly answer: ParticipantAnswer;
}

/** Rejects a do-commit after an abort by timeout: the transaction has diverged. */
export const abortedAloneCode = 'aborted-alone';
/** Rejects an abort after a commit by timeout. A coordinator with a pre-commit record never sends one. */
export const committedAloneCode = 'committed-alone';
/** Rejects a request to vote after the abort, like the fence. */
const cancelledCode = 'cancelled';

/**
 * Maximal time in `waiting`. It is longer than all votes (2 s) and the following pre-commit message.
 * Otherwise a slow vote would cause two different decisions.
 */
export const waitingTimeoutMs = 3_000;
/**
 * Maximal time in `pre-committed`. It is longer than the coordinator's wait for acknowledgements (1 s) and
 * its do-commit. Together with the votes (2 s) it stays below 5 s, the limit for holding locks.
 */
export const preCommittedTimeoutMs = 2_000;

/**
 * Time after which the participant decides without the coordinator; undefined if the state needs no decision.
 */
export function silenceMs({ at }: ParticipantState): number | undefined {
  if (at === 'waiting') return waitingTimeoutMs;
  return at === 'pre-committed' ? preCommittedTimeoutMs : undefined;
}

export function decide(state: ParticipantState, event: ParticipantEvent): Decision {
  switch (event.type) {
    case 'can-commit':
      return canCommit(state, event.refusal);
    case 'pre-commit':
      return preCommit(state);
    case 'do-commit':
      return doCommit(state);
    case 'abort':
      return abort(state, event.code);
    case 'silence':
      return silence(state);
    default:
      return assertNever(event);
  }
}

const done: ParticipantAnswer = { result: 'done' };
const silent: ParticipantAnswer = { result: 'silent' };

function refused(code: AbortCode): ParticipantAnswer {
  return { result: 'refused', code };
}

/** Votes. A repeated request gets the same response. */
function canCommit(state: ParticipantState, refusal: AbortCode | undefined): Decision {
  switch (state.at) {
    case 'unknown':
      return refusal === undefined
        ? { state: { at: 'waiting' }, answer: done }
        : { state: { at: 'aborted', alone: false, code: refusal }, answer: refused(refusal) };
    case 'waiting':
    case 'pre-committed':
    case 'committed':
      return { state, answer: done };
    case 'aborted':
      return { state, answer: refused(state.code) };
    default:
      return assertNever(state);
  }
}

function preCommit(state: ParticipantState): Decision {
  switch (state.at) {
    case 'waiting':
      return { state: { at: 'pre-committed' }, answer: done };
    case 'pre-committed':
    case 'committed':
      return { state, answer: done };
    case 'aborted':
      // A branch that voted no, or was aborted, never gets a pre-commit.
      return { state, answer: state.alone ? refused(abortedAloneCode) : silent };
    case 'unknown':
      return { state, answer: silent };
    default:
      return assertNever(state);
  }
}

function doCommit(state: ParticipantState): Decision {
  switch (state.at) {
    case 'waiting':
    case 'pre-committed':
      // Also from `waiting`: the pre-commit was lost, but it was logged, since do-commit requires it.
      return { state: { at: 'committed', alone: false }, answer: done };
    case 'committed':
      return { state, answer: done };
    case 'aborted':
      return { state, answer: state.alone ? refused(abortedAloneCode) : silent };
    case 'unknown':
      return { state, answer: silent };
    default:
      return assertNever(state);
  }
}

function abort(state: ParticipantState, code: AbortCode): Decision {
  switch (state.at) {
    case 'unknown':
      // Recorded, so that a later request to vote is rejected.
      return { state: { at: 'aborted', alone: false, code: cancelledCode }, answer: done };
    case 'waiting':
      return { state: { at: 'aborted', alone: false, code }, answer: done };
    case 'pre-committed':
      // Impossible: the pre-commit record excludes an abort. Others may have committed, so this branch
      // commits as well.
      return { state, answer: silent };
    case 'committed':
      return { state, answer: state.alone ? refused(committedAloneCode) : silent };
    case 'aborted':
      return { state, answer: done };
    default:
      return assertNever(state);
  }
}

/** Timeout transitions of the paper. */
function silence(state: ParticipantState): Decision {
  switch (state.at) {
    case 'waiting':
      return {
        state: { at: 'aborted', alone: true, code: abortedAloneCode },
        answer: { result: 'decided-alone', outcome: 'aborted' },
      };
    case 'pre-committed':
      return {
        state: { at: 'committed', alone: true },
        answer: { result: 'decided-alone', outcome: 'committed' },
      };
    case 'unknown':
    case 'committed':
    case 'aborted':
      return { state, answer: silent };
    default:
      return assertNever(state);
  }
}
