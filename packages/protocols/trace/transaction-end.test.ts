import { expect, test } from '@jest/globals';
import { Story } from './story-for-test.js';
import { endOf, lacksProtocol } from './transaction-end.js';

const applied = (story = new Story()) => story.call('coordinator-1', 'order-1', 'apply', 2, 'applied');
const crash = (story) => story.addEvent('coordinator-1', { kind: 'crashed' }).events;

test('without a protocol, the branch of the order ends a transaction whose coordinator has crashed', () => {
  expect(lacksProtocol(applied().events)).toBe(true);
  expect(endOf(applied().events)).toBeUndefined();
  expect(endOf(crash(applied()))?.outcome).toBe('committed');
});

test('a saga waits for the next coordinator', () => {
  expect(endOf(crash(applied(new Story().log('coordinator-1', 'begin'))))).toBeUndefined();
});
