import { assertNever, invariant } from '../../assert.js';
import {
  retryDelayMs,
  type CommitProtocol,
  type Effect,
  type Event,
  type LogRecord,
  type Step,
  type Timer,
} from '../messages.js';
import type { Phase, AbortCode } from '../phases.js';
import { missingVoteCode } from '../vote-and-decide.js';
import { abortedAloneCode, committedAloneCode } from './participant.js';

/**
 * Coordinator of three-phase commit (Skeen, "Nonblocking Commit Protocols", SIGMOD 1981). A phase between
 * votes and commit informs all participants that everyone has voted yes. So no participant is in doubt while
 * another may have committed, and none has to wait for a crashed coordinator (participant.ts).
 *
 * - Phase 1 requests the votes one after another, as 2PC does: a yes vote holds locks.
 * - The pre-commit record is forced before the first pre-commit. It is the decision, because a participant
 *   may commit after this message. The coordinator never aborts afterwards, and the commit needs no record.
 * - A participant that does not acknowledge pre-commit within `preCommitTimeoutMs` does not delay the others.
 *   The coordinator continues with do-commit (van Steen and Tanenbaum, "Distributed Systems", the coordinator
 *   in PRECOMMIT). The silent participant has voted yes, and gets the outcome later.
 * - Recovery follows the log: with a pre-commit record it commits, without one it aborts. Unlike in 2PC, a
 *   second vote would be wrong, because a participant in doubt may have aborted meanwhile.
 * - The begin record is therefore forced: without it, the coordinator would vote again. The abort record
 *   after a vote is not forced, since recovery aborts as well (presumed abort). The abort record of a
 *   recovery is forced, because only the active coordinator may decide.
 * - A branch can abort by timeout although the others commit, after a network partition or a pause of the
 *   coordinator. It reports this in its next response. The transaction has diverged: the coordinator reports
 *   it at once, and logs it before the end record, so that an operator can repair it. If all branches have
 *   aborted by timeout, nothing has diverged, and the transaction is aborted.
 */
export interface ThreePhaseCommitState {
  readonly phase: 'new' | 'voting' | 'pre-committing' | 'committing' | 'aborting' | 'ended';
  /** Branches that have responded in this phase. */
  readonly answered: readonly boolean[];
  /** Branches that aborted by timeout although pre-commit was logged. They get no further messages. */
  readonly abortedAlone: readonly number[];
  /** At least one branch has received pre-commit, so it has committed or will commit. */
  readonly acknowledged: boolean;
  readonly code: AbortCode;
  /** Identifies the timers of the current round of messages. */
  readonly round: number;
  /** Round in which the deadline of this phase was set. */
  readonly deadlineRound: number;
  readonly attempt: number;
}

type Asking = Exclude<ThreePhaseCommitState['phase'], 'new' | 'ended'>;

/** The first participant that votes aborts after 3 s, and must receive pre-commit before that. */
export const voteTimeoutMs = 2_000;
/** Time to wait for the acknowledgements of pre-commit. */
export const preCommitTimeoutMs = 1_000;
/** Constant pauses: a participant that aborted during a partition is detected within 1 s after it. */
export const doCommitRetryMs = 500;
/** Code of a transaction that was open, and not pre-committed, when its coordinator stopped. */
export const restartedCode = 'coordinator-restarted';

export const threePhaseCommit: CommitProtocol<ThreePhaseCommitState> = {
  recovers: true,
  forcesBegin: true,
  presumesAbort: false,
  prepares: true,
  decidesAlone: true,
  voting: { vote: 'can-commit', commit: 'do-commit', abort: 'abort' },
  initial: (branchCount) => {
    invariant(branchCount > 0, 'a transaction has at least one branch');
    return {
      phase: 'new',
      answered: Array<boolean>(branchCount).fill(false),
      abortedAlone: [],
      acknowledged: false,
      code: '',
      round: 0,
      deadlineRound: 0,
      attempt: 0,
    };
  },
  step,
};

/** Message of each phase. */
const asks: Record<Asking, Phase> = {
  voting: 'can-commit',
  'pre-committing': 'pre-commit',
  committing: 'do-commit',
  aborting: 'abort',
};

function step(state: ThreePhaseCommitState, event: Event): Step<ThreePhaseCommitState> {
  switch (event.type) {
    case 'begin':
      invariant(state.phase === 'new', 'a transaction begins once');
      return enter(state, 'voting', 1, [persist({ kind: 'begin' }, true)]);
    case 'recover':
      return recover(state, event.records);
    case 'done':
      return state.phase !== 'new' && state.phase !== 'ended' && event.phase === asks[state.phase]
        ? done(state, event.branch)
        : nothing(state);
    case 'refused':
      return refused(state, event.branch, event.phase, event.code);
    case 'decided-alone':
      return decidedAlone(state, event.branch, event.outcome);
    case 'timer':
      return timer(state, event.timer, event.round);
    default:
      return assertNever(event);
  }
}

function nothing(state: ThreePhaseCommitState): Step<ThreePhaseCommitState> {
  return { state, effects: [] };
}

function persist(record: LogRecord, forced: boolean): Effect {
  return { type: 'persist', record, forced };
}

/** Response to the current phase. */
function done(state: ThreePhaseCommitState, branch: number): Step<ThreePhaseCommitState> {
  switch (state.phase) {
    case 'voting':
      // Otherwise it is a vote that was already counted.
      return branch === state.answered.indexOf(false) ? answered(state, branch, []) : nothing(state);
    case 'pre-committing':
    case 'committing':
      return acknowledge(state, branch);
    default:
      return answered(state, branch, []);
  }
}

/** The first branch that commits turns the aborted ones into a divergence. */
function acknowledge(state: ThreePhaseCommitState, branch: number): Step<ThreePhaseCommitState> {
  const { acknowledged, abortedAlone } = state;
  // The response was in flight when the branch aborted by timeout.
  if (abortedAlone.includes(branch)) return nothing(state);
  return answered({ ...state, acknowledged: true }, branch, acknowledged ? [] : tellDivergence(abortedAlone));
}

function tellDivergence(branches: readonly number[]): Effect[] {
  return branches.length === 0 ? [] : [{ type: 'diverged', branches }];
}

function answered(
  state: ThreePhaseCommitState,
  branch: number,
  before: readonly Effect[],
): Step<ThreePhaseCommitState> {
  invariant(branch < state.answered.length, 'an answer comes from a branch of the transaction');
  const next = { ...state, answered: state.answered.with(branch, true) };
  if (next.answered.includes(false)) {
    return next.phase === 'voting' ? ask({ ...next, attempt: 1 }) : { state: next, effects: before };
  }
  switch (next.phase) {
    case 'voting':
      return enter(next, 'pre-committing', 1, [persist({ kind: 'pre-commit' }, true)]);
    case 'pre-committing':
      return doCommit(next, before);
    default:
      return joined(before, end(next));
  }
}

/** Rule of the paper for the coordinator after pre-commit: it only goes forward. */
function doCommit(state: ThreePhaseCommitState, before: readonly Effect[]): Step<ThreePhaseCommitState> {
  const step = enter(state, 'committing', 1, before);
  // All branches have aborted by timeout, and need no message.
  return step.state.answered.includes(false) ? step : joined(before, end(step.state));
}

function refused(
  state: ThreePhaseCommitState,
  branch: number,
  phase: Phase,
  code: AbortCode,
): Step<ThreePhaseCommitState> {
  switch (state.phase) {
    case 'voting':
      return phase === 'can-commit' ? abort(state, code, branch) : nothing(state);
    case 'pre-committing':
    case 'committing':
      return code === abortedAloneCode && (phase === 'pre-commit' || phase === 'do-commit')
        ? abortedAlone(state, branch)
        : nothing(state);
    case 'aborting':
      invariant(code !== committedAloneCode, neverCommitted);
      return nothing(state);
    case 'new':
    case 'ended':
      return nothing(state);
    default:
      return assertNever(state.phase);
  }
}

function decidedAlone(
  state: ThreePhaseCommitState,
  branch: number,
  outcome: 'committed' | 'aborted',
): Step<ThreePhaseCommitState> {
  switch (state.phase) {
    case 'voting':
      // The yes vote is no longer valid.
      return outcome === 'aborted' ? abort(state, abortedAloneCode) : nothing(state);
    case 'pre-committing':
    case 'committing':
      return outcome === 'aborted' ? abortedAlone(state, branch) : acknowledge(state, branch);
    case 'aborting':
      // The branch also gets an abort, since it needs the code.
      invariant(outcome === 'aborted', neverCommitted);
      return nothing(state);
    case 'new':
    case 'ended':
      return nothing(state);
    default:
      return assertNever(state.phase);
  }
}

/** An abort is logged before the first pre-commit, or after all branches have aborted by timeout. */
const neverCommitted = 'no branch commits what the coordinator has aborted';

/**
 * The outcome of a branch differs from the decision. This counts as its response in this phase and the next.
 */
function abortedAlone(state: ThreePhaseCommitState, branch: number): Step<ThreePhaseCommitState> {
  if (state.abortedAlone.includes(branch)) return nothing(state);
  const branches = [...state.abortedAlone, branch].sort((one, other) => one - other);
  return answered(
    { ...state, abortedAlone: branches },
    branch,
    state.acknowledged ? tellDivergence(branches) : [],
  );
}

function timer(state: ThreePhaseCommitState, name: Timer, round: number): Step<ThreePhaseCommitState> {
  if (name === 'retry') {
    return round === state.round ? ask({ ...state, attempt: state.attempt + 1 }) : nothing(state);
  }
  // The deadline applies to the whole phase, including all retries, and to no other phase.
  if (round !== state.deadlineRound) return nothing(state);
  if (state.phase === 'voting') return abort(state, missingVoteCode);
  return state.phase === 'pre-committing' ? doCommit(state, []) : nothing(state);
}

/** Sends the pending messages of this phase. */
function ask(state: ThreePhaseCommitState): Step<ThreePhaseCommitState> {
  const next = { ...state, round: state.round + 1 };
  return { state: next, effects: messages(next) };
}

function abort(state: ThreePhaseCommitState, code: AbortCode, refuser?: number): Step<ThreePhaseCommitState> {
  const record = persist({ kind: 'abort', code }, false);
  const step = enter({ ...state, code }, 'aborting', 1, [record], refuser);
  return step.state.answered.includes(false) ? step : joined([record], end(step.state));
}

/** @param alreadyAnswered besides the branches that have aborted by timeout */
function enter(
  state: ThreePhaseCommitState,
  phase: Asking,
  attempt: number,
  before: readonly Effect[],
  alreadyAnswered?: number,
): Step<ThreePhaseCommitState> {
  const round = state.round + 1;
  const answered = state.answered.map(
    (_, branch) => branch === alreadyAnswered || state.abortedAlone.includes(branch),
  );
  const next = { ...state, phase, answered, round, deadlineRound: round, attempt };
  return { state: next, effects: [...before, ...messages(next), ...deadline(next)] };
}

function deadline({ phase, round }: ThreePhaseCommitState): Effect[] {
  if (phase === 'voting') return [{ type: 'schedule', timer: 'timeout', round, delayMs: voteTimeoutMs }];
  if (phase !== 'pre-committing') return [];
  return [{ type: 'schedule', timer: 'timeout', round, delayMs: preCommitTimeoutMs }];
}

/**
 * Branches without a response in this phase. Votes are requested one after another, everything else in
 * parallel.
 */
function messages({ phase, answered, code, round, attempt }: ThreePhaseCommitState): Effect[] {
  if (phase === 'new' || phase === 'ended') return [];
  const unanswered = answered.flatMap((isAnswered, branch) => (isAnswered ? [] : [branch]));
  const asked = phase === 'voting' ? unanswered.slice(0, 1) : unanswered;
  const sends = asked.map((branch): Effect => ({ type: 'send', branch, phase: asks[phase], attempt, code }));
  const delayMs = phase === 'committing' ? doCommitRetryMs : retryDelayMs(attempt);
  return [...sends, { type: 'schedule', timer: 'retry', round, delayMs }];
}

function joined(before: readonly Effect[], step: Step<ThreePhaseCommitState>): Step<ThreePhaseCommitState> {
  return { state: step.state, effects: [...before, ...step.effects] };
}

function end(state: ThreePhaseCommitState): Step<ThreePhaseCommitState> {
  const { abortedAlone, answered } = state;
  const allAbortedAlone = abortedAlone.length === answered.length;
  const code = allAbortedAlone ? abortedAloneCode : state.code;
  return {
    state: { ...state, phase: 'ended', code },
    effects: [
      ...lastRecords(state, allAbortedAlone),
      persist({ kind: 'end' }, false),
      {
        type: 'reply',
        outcome:
          state.phase === 'aborting' || allAbortedAlone
            ? { outcome: 'aborted', code }
            : { outcome: 'committed' },
      },
      { type: 'forget' },
    ],
  };
}

/** The divergence is forced before the end record, because ended transactions are not read again. */
function lastRecords({ abortedAlone }: ThreePhaseCommitState, allAbortedAlone: boolean): Effect[] {
  if (abortedAlone.length === 0) return [];
  // Without it, recovery repeats the messages and gets the same responses.
  if (allAbortedAlone) return [persist({ kind: 'abort', code: abortedAloneCode }, false)];
  return [persist({ kind: 'diverged', branches: abortedAlone }, true)];
}

function recover(state: ThreePhaseCommitState, records: readonly LogRecord[]): Step<ThreePhaseCommitState> {
  const aborted = records.find((record) => record.kind === 'abort');
  if (aborted !== undefined) return enter({ ...state, code: aborted.code }, 'aborting', 2, []);
  if (records.some((record) => record.kind === 'pre-commit')) {
    const diverged = records.find((record) => record.kind === 'diverged')?.branches ?? [];
    const known = { ...state, abortedAlone: diverged, acknowledged: diverged.length > 0 };
    return enter(known, 'committing', 2, tellDivergence(diverged));
  }
  // Forced, unlike the abort after a vote. The term of a coordinator that was paused during its takeover may
  // have ended. It then finds transactions of its successor. Its log write fails, so that it cannot abort
  // them.
  const record = persist({ kind: 'abort', code: restartedCode }, true);
  return enter({ ...state, code: restartedCode }, 'aborting', 2, [record]);
}
