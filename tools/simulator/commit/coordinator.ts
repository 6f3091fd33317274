import { commitProtocols, type CommitProtocolName } from '#protocols/commit/catalogue.js';
import type { CommitProtocol, Effect, Event, LogRecord, Outcome } from '#protocols/commit/messages.js';
import type { Member, MemberEffect, MemberEvent } from '#protocols/consensus/member.js';
import type { CommitMessage } from './messages.js';

type Effects = Array<MemberEffect<CommitMessage>>;

/** A coordinator with the core that the shop runs. After a crash it continues from its log. */
export class Coordinator implements Member<CommitMessage> {
  private readonly protocol: CommitProtocol<unknown>;
  private state: unknown;
  private hasBegun = false;
  private outcome: Outcome | undefined;
  private readonly rounds = new Map<string, number>();

  /** @param branches participants, in the order of the branches */
  constructor(
    protocol: CommitProtocolName,
    private readonly branches: readonly string[],
  ) {
    this.protocol = commitProtocols[protocol];
    this.state = this.protocol.initial(branches.length);
  }

  step(event: MemberEvent<CommitMessage>): Effects {
    switch (event.kind) {
      case 'started':
        return this.recover(event.records as readonly LogRecord[]);
      case 'timer': {
        const timer = event.name as 'retry' | 'timeout';
        return this.give({ type: 'timer', timer, round: this.rounds.get(timer) ?? 0 });
      }
      case 'message':
        return this.receive(event.message, this.branches.indexOf(event.from));
      case 'request':
        return [];
    }
  }

  private recover(records: readonly LogRecord[]): Effects {
    if (records.length === 0) return [];
    this.hasBegun = true;
    if (!records.some(({ kind }) => kind === 'end')) return this.give({ type: 'recover', records });
    const abort = records.find((record) => record.kind === 'abort');
    this.outcome = abort === undefined ? { outcome: 'committed' } : { outcome: 'aborted', code: abort.code };
    return [];
  }

  private receive(message: CommitMessage, branch: number): Effects {
    switch (message.kind) {
      case 'order':
        if (this.outcome !== undefined) return [this.tellCustomer(this.outcome)];
        if (this.hasBegun) return [];
        this.hasBegun = true;
        return this.give({ type: 'begin' });
      case 'done':
        return this.give({ type: 'done', branch, phase: message.phase });
      case 'refused':
        return this.give({ type: 'refused', branch, phase: message.phase, code: message.code });
      case 'decided-alone':
        return this.give({ type: 'decided-alone', branch, outcome: message.outcome });
      default:
        return [];
    }
  }

  private give(event: Event): Effects {
    const { state, effects } = this.protocol.step(this.state, event);
    this.state = state;
    return effects.flatMap((effect) => this.translate(effect));
  }

  private translate(effect: Effect): Effects {
    switch (effect.type) {
      case 'persist': {
        const { record, forced } = effect;
        return [
          { kind: 'persist', record },
          { kind: 'logged', record: record.kind, forced },
        ];
      }
      case 'send': {
        const { branch, phase, code } = effect;
        return [{ kind: 'send', to: this.branches[branch] ?? '', message: { kind: 'request', phase, code } }];
      }
      case 'schedule': {
        const { timer, round, delayMs } = effect;
        this.rounds.set(timer, round);
        return [{ kind: 'schedule', timer, minMs: delayMs, maxMs: delayMs }];
      }
      case 'reply':
        this.outcome = effect.outcome;
        return [{ kind: 'ended', outcome: effect.outcome.outcome }, this.tellCustomer(effect.outcome)];
      case 'forget':
        return [
          { kind: 'cancel', timer: 'retry' },
          { kind: 'cancel', timer: 'timeout' },
        ];
      case 'diverged':
        return [];
    }
  }

  private tellCustomer(outcome: Outcome): MemberEffect<CommitMessage> {
    return { kind: 'send', to: 'customer', message: { kind: 'outcome', outcome } };
  }
}
