import type { Phase } from '#protocols/commit/phases.js';
import {
  decide,
  silenceMs,
  type ParticipantEvent,
  type ParticipantState,
} from '#protocols/commit/three-phase-commit/participant.js';
import type { Member, MemberEffect, MemberEvent } from '#protocols/consensus/member.js';
import type { CommitMessage } from './messages.js';

type Effects = Array<MemberEffect<CommitMessage>>;

const coordinator = 'coordinator';

/** State of a branch of a saga, TCC or 2PC after a message. */
const stateAfter: Partial<Record<Phase, string>> = {
  ...{ apply: 'applied', try: 'tried', prepare: 'prepared' },
  ...{ confirm: 'confirmed', commit: 'committed', cancel: 'cancelled', abort: 'aborted' },
};
const undone = new Set(['cancelled', 'aborted']);
const votes = new Set<Phase>(['apply', 'try', 'prepare']);

/** A participant of a saga, TCC or 2PC. It decides nothing by itself, and repeats its response to a repeated message. */
export class Participant implements Member<CommitMessage> {
  private state = '';

  constructor(private readonly branch: number) {}

  step(event: MemberEvent<CommitMessage>): Effects {
    if (event.kind === 'started') {
      const last = event.records.at(-1) as { readonly state: string } | undefined;
      this.state = last?.state ?? '';
    }
    if (event.kind !== 'message' || event.message.kind !== 'request') return [];
    const { phase } = event.message;
    const isVote = votes.has(phase);
    // A late request to begin the work after its end changes nothing.
    if (isVote && undone.has(this.state))
      return [{ kind: 'send', to: coordinator, message: { kind: 'refused', phase, code: 'cancelled' } }];
    const next = isVote && this.state !== '' ? this.state : (stateAfter[phase] ?? this.state);
    const change: Effects =
      next === this.state
        ? []
        : [
            { kind: 'persist', record: { state: next } },
            { kind: 'did', branch: this.branch, state: next },
          ];
    this.state = next;
    return [...change, { kind: 'send', to: coordinator, message: { kind: 'done', phase } }];
  }
}

/** A participant of 3PC. It decides alone after a long silence of the coordinator. */
export class ThreePhaseParticipant implements Member<CommitMessage> {
  private state: ParticipantState = { at: 'unknown' };

  constructor(private readonly branch: number) {}

  step(event: MemberEvent<CommitMessage>): Effects {
    if (event.kind === 'started') {
      this.state = (event.records.at(-1) as ParticipantState | undefined) ?? this.state;
      return this.waitForSilence();
    }
    if (event.kind === 'timer') return this.give({ type: 'silence' }, 'do-commit');
    if (event.kind !== 'message' || event.message.kind !== 'request') return [];
    const { phase, code } = event.message;
    if (phase === 'abort') return this.give({ type: phase, code }, phase);
    if (phase === 'can-commit') return this.give({ type: phase, refusal: undefined }, phase);
    if (phase === 'pre-commit' || phase === 'do-commit') return this.give({ type: phase }, phase);
    return [];
  }

  private give(event: ParticipantEvent, phase: Phase): Effects {
    const { state, answer } = decide(this.state, event);
    const effects: Effects = [];
    if (state !== this.state) {
      this.state = state;
      effects.push({ kind: 'persist', record: state }, ...this.note(answer), ...this.waitForSilence());
    }
    if (answer.result === 'done')
      effects.push({ kind: 'send', to: coordinator, message: { kind: 'done', phase } });
    if (answer.result === 'refused')
      effects.push({ kind: 'send', to: coordinator, message: { kind: 'refused', phase, code: answer.code } });
    if (answer.result === 'decided-alone')
      effects.push({
        kind: 'send',
        to: coordinator,
        message: { kind: 'decided-alone', outcome: answer.outcome },
      });
    return effects;
  }

  private note(answer: ReturnType<typeof decide>['answer']): Effects {
    const { branch } = this;
    if (answer.result === 'decided-alone')
      return [{ kind: 'decided-alone', branch, decision: answer.outcome }];
    const state = this.state.at === 'waiting' ? 'prepared' : this.state.at;
    return [{ kind: 'did', branch, state }];
  }

  private waitForSilence(): Effects {
    const ms = silenceMs(this.state);
    return ms === undefined
      ? [{ kind: 'cancel', timer: 'silence' }]
      : [{ kind: 'schedule', timer: 'silence', minMs: ms, maxMs: ms }];
  }
}
