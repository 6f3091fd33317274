import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { commitProtocols, type CommitProtocolName } from '#protocols/commit/catalogue.js';
import { countCosts, type ProtocolCosts } from './protocol-costs.js';

/**
 * Compares the table in docs/how-it-works/protocols/README.md with the counted cost of each protocol, so that the page
 * stays correct.
 */
const page = readFileSync(
  path.resolve(import.meta.dirname, '../../../../docs/how-it-works/protocols/README.md'),
  'utf8',
);
const names = Object.keys(commitProtocols) as CommitProtocolName[];
/** Branches of an order: reserveStock, debitAccount, confirmOrder. The second one rejects. */
const branchCount = 3;
const refuser = 1;

const rows = new Map(
  page
    .split('\n')
    .filter((line) => line.startsWith('| '))
    .map((line) =>
      line
        .split('|')
        .slice(1, -1)
        .map((cell) => cell.trim()),
    )
    .map(([title = '', ...cells]) => [title, cells]),
);
const head = rows.get('')?.map((cell) => /^\[(.+)\]/.exec(cell)?.[1]);

/** First number of a cell; `9 (6)` is the counted cost and the minimum of the protocol. */
function numberIn(row: string, name: CommitProtocolName): number {
  const cell = rows.get(row)?.[head?.indexOf(name) ?? -1];
  return Number.parseInt(cell ?? '', 10);
}

function minIn(row: string, name: CommitProtocolName): number {
  const cell = rows.get(row)?.[head?.indexOf(name) ?? -1];
  return Number.parseInt(/\((\d+)\)/.exec(cell ?? '')?.[1] ?? '', 10);
}

const told = (name: CommitProtocolName): ProtocolCosts => ({
  messages: numberIn('messages', name),
  roundTrips: numberIn('round trips, one after the other', name),
  coordinatorWrites: numberIn('forced records of the coordinator', name),
  participantWrites: numberIn('forced writes of the participants', name),
});

describe('the table of the protocols shows the cost of an order', () => {
  test('of every protocol', () => {
    expect([...(head ?? [])].sort()).toEqual([...names].sort());
  });

  test.each(names)('%s, if all branches agree', (name) => {
    expect(told(name)).toEqual(countCosts(name, branchCount));
  });

  test.each(names)('%s, for the sum of its forced writes', (name) => {
    const { coordinatorWrites, participantWrites } = countCosts(name, branchCount);
    expect(numberIn('forced writes, all', name)).toBe(coordinatorWrites + participantWrites);
    expect(minIn('forced writes, all', name)).toBe(
      minIn('forced records of the coordinator', name) + minIn('forced writes of the participants', name),
    );
  });

  test.each(names)('%s, if the account rejects', (name) => {
    const { messages, coordinatorWrites } = countCosts(name, branchCount, refuser);
    expect(numberIn('messages, when the account refuses', name)).toBe(messages);
    expect(numberIn('forced records, when the account refuses', name)).toBe(coordinatorWrites);
  });

  test.each(names)('%s, and never less than the least', (name) => {
    for (const row of [
      'messages',
      'forced records of the coordinator',
      'forced writes of the participants',
    ]) {
      expect(minIn(row, name)).toBeLessThanOrEqual(numberIn(row, name));
    }
  });
});
