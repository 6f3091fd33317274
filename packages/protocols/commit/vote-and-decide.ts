import { assertNever, invariant } from '../assert.js';
import {
  contradictionCode,
  retryDelayMs,
  type CommitProtocol,
  type Effect,
  type Event,
  type LogRecord,
  type Step,
  type Timer,
  type VotingPhases,
} from './messages.js';
import type { Phase, AbortCode } from './phases.js';

/**
 * Common part of two-phase commit and TCC: all branches vote, the decision is logged, and it is sent to all
 * branches until they have responded. The protocols define the messages, and cite the sources of the rules.
 */
export interface VotingRules extends VotingPhases {
  /** A prepared vote holds locks, so such votes are requested one after another, and others in parallel. */
  readonly prepares: boolean;
}

export interface VotingState {
  readonly phase: 'new' | 'voting' | 'committing' | 'aborting' | 'ended';
  /** Branches that have responded in this phase. */
  readonly answered: readonly boolean[];
  readonly code: AbortCode;
  /** Identifies the timers of the current round of messages. */
  readonly round: number;
  readonly attempt: number;
  /**
   * After a restart, any branch may have received an earlier request. Participants search for existing work
   * from attempt 2.
   */
  readonly recovered: boolean;
  /** Branches that cannot commit although they voted yes. */
  readonly diverged?: readonly number[];
}

/** Longer than a short pause of a participant, and shorter than the 5 s for which a branch may hold locks. */
export const voteTimeoutMs = 3_000;

/** After a restart, a part of the 5 s has passed. */
export const revoteTimeoutMs = 2_000;

/** Code of a transaction that was aborted because of a missing vote. */
export const missingVoteCode = 'participant-unavailable';

export function voteAndDecide(rules: VotingRules): CommitProtocol<VotingState> {
  return {
    recovers: true,
    forcesBegin: false,
    presumesAbort: true,
    prepares: rules.prepares,
    decidesAlone: false,
    voting: rules,
    initial: (branchCount) => {
      invariant(branchCount > 0, 'a transaction has at least one branch');
      return {
        phase: 'new',
        answered: Array<boolean>(branchCount).fill(false),
        code: '',
        round: 0,
        attempt: 0,
        recovered: false,
      };
    },
    step: (state, event) => new Voting(rules, state).step(event),
  };
}

class Voting {
  constructor(
    private readonly rules: VotingRules,
    private readonly state: VotingState,
  ) {}

  step(event: Event): Step<VotingState> {
    const { state } = this;
    switch (event.type) {
      case 'begin':
        invariant(state.phase === 'new', 'a transaction begins once');
        return this.enter('voting', 1, [{ type: 'persist', record: { kind: 'begin' }, forced: false }]);
      case 'recover':
        return this.recover(event.records);
      case 'done':
        return this.done(event.branch, event.phase);
      case 'refused':
        if (event.code === contradictionCode) return this.contradicted(event.branch, event.phase);
        if (state.phase !== 'voting' || event.phase !== this.rules.vote) return this.nothing();
        // The branch that voted no has already undone its part (R*), and needs no abort.
        return this.abort(event.code, event.branch);
      case 'decided-alone':
        return this.nothing();
      case 'timer':
        return this.timer(event.timer, event.round);
      default:
        return assertNever(event);
    }
  }

  private nothing(): Step<VotingState> {
    return { state: this.state, effects: [] };
  }

  private done(branch: number, phase: Phase): Step<VotingState> {
    const { state } = this;
    if (state.phase === 'new' || state.phase === 'ended' || phase !== this.asks(state.phase)) {
      return this.nothing();
    }
    invariant(branch < state.answered.length, 'an answer comes from a branch of the transaction');
    const next = { ...state, answered: state.answered.with(branch, true) };
    if (next.answered.includes(false)) {
      const isNextVote = branch === state.answered.indexOf(false);
      if (state.phase !== 'voting' || !this.rules.prepares) return { state: next, effects: [] };
      return isNextVote ? this.ask({ ...next, attempt: state.recovered ? 2 : 1 }) : this.nothing();
    }
    return state.phase === 'voting' ? this.commit() : end(next);
  }

  /**
   * A branch has broken its yes vote, so its data was changed outside of the protocol. No retry can help. The
   * transaction ends as diverged, which lets an operator repair it.
   */
  private contradicted(branch: number, phase: Phase): Step<VotingState> {
    const { state, rules } = this;
    if (state.phase !== 'committing' || phase !== rules.commit || state.answered[branch] === true)
      return this.nothing();
    return new Voting(rules, { ...state, diverged: [...(state.diverged ?? []), branch] }).done(branch, phase);
  }

  private commit(): Step<VotingState> {
    return this.enter('committing', 1, [{ type: 'persist', record: { kind: 'commit' }, forced: true }]);
  }

  private abort(code: AbortCode, refuser?: number): Step<VotingState> {
    const record: Effect = {
      type: 'persist',
      record: { kind: 'abort', code },
      forced: refuser === undefined,
    };
    const step = new Voting(this.rules, { ...this.state, code }).enter('aborting', 1, [record], refuser);
    if (step.state.answered.includes(false)) return step;
    const ended = end(step.state);
    return { state: ended.state, effects: [record, ...ended.effects] };
  }

  private timer(name: Timer, round: number): Step<VotingState> {
    const { state } = this;
    if (name === 'timeout') {
      // The deadline applies to the whole phase, including all retries.
      return state.phase === 'voting' ? this.abort(missingVoteCode) : this.nothing();
    }
    return round === state.round ? this.ask({ ...state, attempt: state.attempt + 1 }) : this.nothing();
  }

  /** Sends the pending messages of this phase. */
  private ask(state: VotingState): Step<VotingState> {
    const next = { ...state, round: state.round + 1 };
    return { state: next, effects: this.messages(next) };
  }

  private enter(
    phase: 'voting' | 'committing' | 'aborting',
    attempt: number,
    before: readonly Effect[],
    alreadyAnswered?: number,
  ): Step<VotingState> {
    const answered = this.state.answered.map((_, branch) => branch === alreadyAnswered);
    const next = { ...this.state, phase, answered, round: this.state.round + 1, attempt };
    const delayMs = next.recovered ? revoteTimeoutMs : voteTimeoutMs;
    const deadline: Effect[] =
      phase === 'voting' ? [{ type: 'schedule', timer: 'timeout', round: next.round, delayMs }] : [];
    return { state: next, effects: [...before, ...this.messages(next), ...deadline] };
  }

  /** Requests a response from the branches without one in this phase. */
  private messages({ phase, answered, code, round, attempt }: VotingState): Effect[] {
    if (phase === 'new' || phase === 'ended') return [];
    const unanswered = answered.flatMap((isAnswered, branch) => (isAnswered ? [] : [branch]));
    const oneByOne = phase === 'voting' && this.rules.prepares;
    const sends = (oneByOne ? unanswered.slice(0, 1) : unanswered).map((branch): Effect => ({
      type: 'send',
      branch,
      phase: this.asks(phase),
      attempt,
      code,
    }));
    return [...sends, { type: 'schedule', timer: 'retry', round, delayMs: retryDelayMs(attempt) }];
  }

  private asks(phase: 'voting' | 'committing' | 'aborting'): Phase {
    const { vote, commit, abort } = this.rules;
    return { voting: vote, committing: commit, aborting: abort }[phase];
  }

  private recover(records: readonly LogRecord[]): Step<VotingState> {
    if (records.some((record) => record.kind === 'commit')) return this.enter('committing', 2, []);
    const aborted = records.find((record) => record.kind === 'abort');
    if (aborted !== undefined) {
      return new Voting(this.rules, { ...this.state, code: aborted.code }).enter('aborting', 2, []);
    }
    // Presumed abort would allow an abort here. A second vote is as safe, and does not lose the order: every
    // yes vote is durable, and neither a commit nor an unforced abort can have been sent.
    return new Voting(this.rules, { ...this.state, recovered: true }).enter('voting', 2, []);
  }
}

function end(state: VotingState): Step<VotingState> {
  const { diverged: branches } = state;
  const divergence: Effect[] =
    branches === undefined
      ? []
      : [
          { type: 'diverged', branches },
          { type: 'persist', record: { kind: 'diverged', branches }, forced: true },
        ];
  return {
    state: { ...state, phase: 'ended' },
    effects: [
      ...divergence,
      { type: 'persist', record: { kind: 'end' }, forced: false },
      {
        type: 'reply',
        outcome:
          state.phase === 'committing' ? { outcome: 'committed' } : { outcome: 'aborted', code: state.code },
      },
      { type: 'forget' },
    ],
  };
}
