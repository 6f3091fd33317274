import type { ParticipantPhase } from '#transactions/participant/branch-message.js';
import { assertNever } from '#protocols/assert.js';
import { decide, type ParticipantState } from '#protocols/commit/three-phase-commit/participant.js';

/** Expected responses of a branch, and the number of its effects afterwards. */
export interface ExpectedBranch {
  readonly effects: number;
  /** Number of effects of a TCC reservation. */
  readonly reserved: number;
  answer(step: Step): string;
}

export interface Step {
  /** `silence`: no message of the coordinator until a 3PC participant decides by timeout. */
  readonly phase: ParticipantPhase | 'silence';
  readonly attempt: number;
}

type State = 'untouched' | 'prepared' | 'applied' | 'tried' | 'confirmed' | 'refused' | 'cancelled';

/** Models the expected states of a branch under saga, TCC and 2PC, as docs/how-it-works/participants.md specifies them. */
export class FencedBranch implements ExpectedBranch {
  private state: State = 'untouched';

  /**
   * @param refusal reason of a rejection; undefined if the work is done
   * @param isOrder the order is its own fence: a try has no effect there, and CONFIRMED is final
   */
  constructor(
    private readonly refusal: string | undefined,
    private readonly isOrder: boolean,
  ) {}

  get effects(): number {
    return this.state === 'applied' || this.state === 'confirmed' ? 1 : 0;
  }

  get reserved(): number {
    return this.state === 'tried' ? 1 : 0;
  }

  answer({ phase }: Step): string {
    switch (phase) {
      case 'apply':
        return this.take('applied');
      case 'try':
        return this.take('tried');
      case 'prepare':
        return this.take('prepared');
      case 'confirm':
        if (this.isOrder && this.state === 'untouched') this.state = 'tried';
        return this.decide(['tried'], 'confirmed', ['confirmed', 'applied']);
      case 'commit':
        return this.decide(['prepared'], 'applied', ['applied']);
      case 'cancel':
        return this.decide(this.isOrder ? ['untouched'] : ['untouched', 'applied', 'tried'], 'cancelled', [
          'cancelled',
          'refused',
        ]);
      case 'abort':
        return this.decide(['untouched', 'prepared'], 'cancelled', ['cancelled', 'refused']);
      default:
        throw new Error(`${phase} is none of these protocols'`);
    }
  }

  private take(then: 'applied' | 'tried' | 'prepared'): string {
    if (this.state === 'untouched') {
      if (this.refusal !== undefined) this.state = 'refused';
      else if (!this.isOrder || then !== 'tried') this.state = then;
    }
    if (this.state === 'refused') return this.refusal ?? 'cancelled';
    return this.state === 'cancelled' ? 'cancelled' : 'done';
  }

  private decide(from: State[], to: State, already: State[]): string {
    if (from.includes(this.state)) this.state = to;
    if (this.state === to || already.includes(this.state)) return 'done';
    return this.state === 'untouched' ? 'unknown-transaction' : 'contradiction';
  }
}

/** 3PC: the pure participant itself. */
export class ThreePhaseBranch implements ExpectedBranch {
  readonly reserved = 0;
  private state: ParticipantState = { at: 'unknown' };

  constructor(
    private readonly refusal: string | undefined,
    private readonly isOrder: boolean,
  ) {}

  get effects(): number {
    return this.state.at === 'committed' ? 1 : 0;
  }

  answer({ phase }: Step): string {
    const before = this.state;
    const { state, answer } = decide(before, this.eventOf(phase));
    this.state = this.orderRemembers(state);
    switch (answer.result) {
      case 'done':
        return 'done';
      case 'refused':
        return before.at === 'aborted' && phase === 'can-commit' ? this.memory(before) : answer.code;
      case 'decided-alone':
        return answer.outcome;
      case 'silent':
        if (phase === 'silence') return 'silent';
        return before.at === 'unknown' ? 'unknown-transaction' : 'contradiction';
      default:
        return assertNever(answer);
    }
  }

  private eventOf(phase: Step['phase']): Parameters<typeof decide>[1] {
    switch (phase) {
      case 'can-commit':
        return { type: phase, refusal: this.refusal };
      case 'pre-commit':
      case 'do-commit':
      case 'silence':
        return { type: phase };
      case 'abort':
        return { type: phase, code: 'aborted-by-test' };
      default:
        throw new Error(`${phase} is not of 3PC`);
    }
  }

  /** The fence records only the abort, and the marker records a decision by timeout. */
  private memory(state: Extract<ParticipantState, { at: 'aborted' }>): string {
    return state.code === 'aborted-by-test' ? 'cancelled' : state.code;
  }

  private orderRemembers(state: ParticipantState): ParticipantState {
    return this.isOrder && state.at === 'aborted' && !state.alone ? { ...state, code: 'cancelled' } : state;
  }
}
