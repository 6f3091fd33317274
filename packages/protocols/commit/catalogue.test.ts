import { describe, expect, it } from '@jest/globals';
import { commitProtocols } from './catalogue.js';
import type { Effect, Event } from './messages.js';

describe.each(Object.entries(commitProtocols))('the properties of %s', (_, protocol) => {
  /** Effects of a transaction with one branch, which gives this response to its first message. */
  function play(first: 'done' | 'timeout'): Effect[] {
    const all: Effect[] = [];
    let state = protocol.initial(1);
    const events: Event[] = [{ type: 'begin' }];
    for (const event of events) {
      const step = protocol.step(state, event);
      state = step.state;
      all.push(...step.effects);
      for (const effect of step.effects) {
        if (event.type === 'begin' && first === 'timeout') {
          if (effect.type === 'schedule' && effect.timer === 'timeout')
            events.push({ type: 'timer', timer: 'timeout', round: effect.round });
        } else if (effect.type === 'send') events.push({ type: 'done', branch: 0, phase: effect.phase });
      }
    }
    return all;
  }
  const sent = (effects: readonly Effect[]) =>
    effects.flatMap((one) => (one.type === 'send' ? one.phase : []));

  it('say whether the begin record is forced', () => {
    const [first] = play('done');
    expect(first?.type === 'persist' && first.forced).toBe(protocol.forcesBegin);
  });

  it('say whether a restart continues the transaction', () => {
    const { effects } = protocol.step(protocol.initial(1), { type: 'recover', records: [{ kind: 'begin' }] });
    expect(sent(effects).length > 0).toBe(protocol.recovers);
  });

  it('name the messages of the vote and of both decisions', () => {
    const [committed, aborted] = [sent(play('done')), sent(play('timeout'))];
    const seen = { vote: committed[0], commit: committed.at(-1), abort: aborted.at(-1) };
    expect(protocol.voting ?? { vote: 'apply', commit: 'apply', abort: seen.abort }).toMatchObject(seen);
  });
});
