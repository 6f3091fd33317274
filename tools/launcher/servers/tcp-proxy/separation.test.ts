import { expect, test } from '@jest/globals';
import { entrance, separates, unnamedReplica, type Separation } from './separation.js';

const ends = ['a', 'b', 'c', 'd', entrance];

/** The pairs between which no byte passes, in either direction. */
function brokenLinks(separation: Separation): string[] {
  return ends.flatMap((one, index) =>
    ends.slice(index + 1).flatMap((other) => {
      expect(separates(separation, other, one)).toBe(separates(separation, one, other));
      return separates(separation, one, other) ? [`${one}-${other}`] : [];
    }),
  );
}

test('a partition keeps the links within each side, and those of the customers', () => {
  expect(brokenLinks({ process: 'a', with: ['b'] })).toEqual(['a-c', 'a-d', 'b-c', 'b-d']);
  expect(brokenLinks({ process: 'a', with: [] })).toEqual(['a-b', 'a-c', 'a-d']);
});

test('a replica can name itself to a primary in a partition, since it may be on the same side', () => {
  expect(separates({ process: 'a', with: ['b'] }, unnamedReplica, 'a')).toBe(false);
});

test('a cut from some processes breaks only these links', () => {
  expect(brokenLinks({ process: 'b', from: ['a', 'nginx'] })).toEqual(['a-b', 'b-clients']);
});

test('a plain cut breaks all links of its process', () => {
  expect(brokenLinks({ process: 'b' })).toEqual(['a-b', 'b-c', 'b-d', 'b-clients']);
});
