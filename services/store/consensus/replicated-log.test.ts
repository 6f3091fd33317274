import { describe, expect, it } from '@jest/globals';
import type { StateMachine } from './replicated-log.js';
import { SingleMemberLog } from './single-member-log-for-test.js';

function newLog(): { log: SingleMemberLog; entries: string[] } {
  const entries: string[] = [];
  const state: StateMachine = {
    apply: (entry, index) => `${index}:${entries.push(Buffer.from(entry).toString())}`,
    snapshot: () => [Buffer.from(JSON.stringify(entries))],
    restore: () => undefined,
  };
  const self = { id: 7n, name: 'one', peerUrls: ['http://a'], clientUrls: [], isLearner: false };
  return { log: new SingleMemberLog(state, self), entries };
}

describe('the log of a single member', () => {
  it('applies entries in their order, and returns the result to the proposer', async () => {
    const { log, entries } = newLog();
    const outcomes = await Promise.all(['a', 'b'].map((text) => log.propose(Buffer.from(text))));
    expect(outcomes).toEqual([
      { outcome: 'applied', result: '1:1' },
      { outcome: 'applied', result: '2:2' },
    ]);
    expect(entries).toEqual(['a', 'b']);
    expect(log.status()).toMatchObject({ memberId: 7n, leader: 7n, committedIndex: 2, appliedIndex: 2 });
  });

  it('refuses members that would take its majority', async () => {
    const { log } = newLog();
    await expect(log.addMember({ peerUrls: ['http://b'], isLearner: false })).rejects.toMatchObject({
      reason: 'unhealthy',
    });
    const learner = await log.addMember({ peerUrls: ['http://b'], isLearner: true });
    await expect(log.promoteMember(learner.id)).rejects.toMatchObject({ reason: 'learner-not-ready' });
    await log.removeMember(learner.id);
    expect(log.status().members).toHaveLength(1);
  });
});
