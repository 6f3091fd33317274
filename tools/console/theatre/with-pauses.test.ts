import { expect, it } from '@jest/globals';
import { Story } from '#protocols/trace/story-for-test.js';
import { withPauses } from './with-pauses.js';

const pausesAfter = (transitMs: number, paused: string[]) => {
  const story = new Story().addEvent('coordinator-1', {
    kind: 'sent',
    message: 'apply',
    branch: 0,
    to: 'inventory-1',
  });
  const [{ atUs: sentAtUs }] = story.events;
  story
    .after(transitMs)
    .addEvent('inventory-1', { kind: 'received', message: 'apply', from: 'coordinator-1', sentAtUs });
  return withPauses(story.events, paused, Infinity).flatMap(({ process, what }) =>
    what.kind === 'fault' ? process : [],
  );
};

it('draws a pause only at a paused process for which a request has waited', () => {
  expect(pausesAfter(4_000, ['inventory-1', 'inventory-2'])).toEqual(['inventory-1']);
  expect(pausesAfter(2, ['inventory-1'])).toEqual([]);
  expect(pausesAfter(4_000, [])).toEqual([]);
});
