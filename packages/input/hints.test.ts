import { expect, test } from '@jest/globals';
import { closeNames, hintFor, hintSentenceFor } from './hints.js';

const names = ['enabled', 'replicas', 'maxMemoryMb', 'share', 'at', 'p95', 'p99'];

test.each([
  ['enabeld', ['enabled']],
  ['Replicas', ['replicas']],
  ['replcia', []],
  ['maxmemory', ['maxMemoryMb']],
  ['p90', ['p95', 'p99']],
  ['scale', []],
  ['to', []],
  ['x', []],
  ['', []],
  ['nothingLikeIt', []],
])('the names close to "%s" are %j', (typed, expected) => {
  expect(closeNames(typed, names)).toEqual(expected);
});

test('a hint suggests the close names, and otherwise lists all names', () => {
  expect(hintFor('p90', names)).toBe('did you mean p95 or p99?');
  expect(hintFor('enabeld', names, (name) => `redis.${name}`)).toBe('did you mean redis.enabled?');
  expect(hintSentenceFor('cpu', ['p95', 'p99'])).toBe('Choose from p95, p99.');
});
