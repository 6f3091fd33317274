import { randomUUID } from 'node:crypto';
import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { plainPositions } from './cluster-for-test.js';
import { SessionPositions } from './session-positions.js';
import { SessionTokens, type Session } from './session-token.js';
import { unplacedLsn } from './current-wal.js';

const key = 'k'.repeat(64);
const tokens = new SessionTokens(key);

const position = fc.record({
  epoch: fc.integer({ min: 0, max: 2 ** 32 - 1 }),
  lsn: fc.bigInt({ min: 0n, max: unplacedLsn }),
});
const session: fc.Arbitrary<Session> = fc.record({
  account: fc.option(fc.uuid(), { nil: undefined }),
  positions: fc.tuple(position, position).map((pair) => plainPositions(...pair)),
  wroteAtMs: fc.integer({ min: 0, max: 2 ** 48 - 1 }),
});

const emptySession: Session = {
  account: undefined,
  positions: new SessionPositions(0),
  wroteAtMs: 0,
};

describe('a session token', () => {
  it('contains its session in at most 120 characters', async () => {
    await fc.assert(
      fc.property(session, (issued) => {
        const token = tokens.issue(issued);
        expect(tokens.read(token)).toEqual(issued);
        expect(token).toMatch(/^[\w.-]{1,120}$/);
      }),
    );
  });

  it('contains the positions in four clusters in at most 240 characters', async () => {
    const gaps = fc.integer({ min: 0, max: 7 });
    const entry = fc.tuple(
      fc.integer({ min: 1, max: 2 ** 31 - 1 }),
      fc.record({ written: position, seen: position, gaps }),
    );
    await fc.assert(
      fc.property(session, fc.array(entry, { maxLength: 4 }), gaps, (plain, entries, otherGaps) => {
        const issued = { ...plain, positions: new SessionPositions(10, new Map(entries), otherGaps) };
        const token = tokens.issue(issued);
        expect(tokens.read(token)).toEqual(issued);
        expect(token).toMatch(/^2\.[\w-]{1,238}$/);
        expect(tokens.read(`1${token.slice(1)}`)).toBeUndefined();
      }),
    );
  });

  it('has the format of earlier releases in a shop with one cluster', () => {
    const former =
      '1.AZAAAAAAcACAAAAAAAAAAQAAAAIAAAAAAAAABQAAAAMAAAAAAAAABwAAAAAACftXTi72JTd2ssrjGo_sV3N6eYyDt61b6-PM3gUgp8yD';
    const positions = plainPositions({ epoch: 2, lsn: 5n }, { epoch: 3, lsn: 7n });
    const content = { account: '01900000-0000-7000-8000-000000000001', positions, wroteAtMs: 9 };
    expect([tokens.read(former), tokens.issue(content)]).toEqual([content, former]);
  });

  const token = tokens.issue({
    account: randomUUID(),
    positions: plainPositions({ epoch: 3, lsn: 0x16b374d848n }, { epoch: 3, lsn: 0x16b374d849n }),
    wroteAtMs: 1_764_000_000_000,
  });

  it('is rejected if a character was changed, added or removed', () => {
    const accepted: string[] = [];
    for (let index = 0; index < token.length; index += 1) {
      const [before, character, after] = [token.slice(0, index), token[index] ?? '', token.slice(index + 1)];
      const others = ['A', 'B', '9', '-', '_', '=', '+', '.', ' ', '\n', '\u00e9'];
      const changed = others.flatMap((other) => [before + other + after, before + other + character + after]);
      for (const forged of [before + after, ...changed])
        if (forged !== token && tokens.read(forged) !== undefined) accepted.push(forged);
    }
    expect(accepted).toEqual([]);
  });

  it.each([
    ['of another shop', new SessionTokens('f'.repeat(64)).issue(emptySession)],
    ['of another version', `2${token.slice(1)}`],
    ['that is repeated', `${token}, ${token}`],
    ['that is empty', ''],
    ['that is long', '1.'.padEnd(100_000, 'A')],
  ])('is rejected %s', (_, offered) => {
    expect(tokens.read(offered)).toBeUndefined();
  });
});
