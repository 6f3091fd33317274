import type { Member, MemberEffect, MemberEvent } from '#protocols/consensus/member.js';
import type { CommitMessage } from './messages.js';

/** As in the shop: without a response by then, the outcome is unknown. */
export const patienceMs = 2_000;

/** Orders once, and asks again until the outcome is known. */
export class Customer implements Member<CommitMessage> {
  state: 'waits' | 'unknown' | 'committed' | 'aborted' = 'waits';

  step(event: MemberEvent<CommitMessage>): Array<MemberEffect<CommitMessage>> {
    if (event.kind === 'message' && event.message.kind === 'outcome') {
      this.state = event.message.outcome.outcome;
      return [{ kind: 'cancel', timer: 'patience' }];
    }
    if (event.kind === 'timer') this.state = 'unknown';
    if (event.kind !== 'started' && event.kind !== 'timer') return [];
    return [
      { kind: 'send', to: 'coordinator', message: { kind: 'order' } },
      { kind: 'schedule', timer: 'patience', minMs: patienceMs, maxMs: patienceMs },
    ];
  }
}
