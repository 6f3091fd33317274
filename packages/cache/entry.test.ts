import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import {
  covers,
  floorAt,
  positionKeyLength,
  positionKeyOf,
  positionOf,
  formatEntry,
  parseEntry,
  judgeEntry,
  startPositionKey,
  type CacheEntry,
  type EntryKind,
  type EntryRequirement,
} from './entry.js';

const positions = fc.record({
  epoch: fc.integer({ min: 0, max: 0xffffffff }),
  lsn: fc.bigInt({ min: 0n, max: 0xffffffffffffffffn }),
});

describe('a position key', () => {
  it('has the same length for every position, and can be converted back', async () => {
    await fc.assert(
      fc.property(positions, (position) => {
        const mark = positionKeyOf(position);
        expect(mark).toHaveLength(positionKeyLength);
        expect(positionOf(mark)).toEqual(position);
      }),
    );
  });

  it('covers another one if neither its epoch nor its LSN is lower', async () => {
    await fc.assert(
      fc.property(positions, positions, (one, other) => {
        expect(covers(positionKeyOf(one), positionKeyOf(other))).toBe(
          one.epoch >= other.epoch && one.lsn >= other.lsn,
        );
      }),
    );
  });

  it('does not cover a higher LSN of an earlier epoch', () => {
    expect(covers(positionKeyOf({ epoch: 2, lsn: 900n }), positionKeyOf({ epoch: 1, lsn: 1_000n }))).toBe(
      false,
    );
  });

  it('is one byte below the position of a write, and never below the start', () => {
    expect(positionOf(floorAt({ epoch: 3, lsn: 8n }))).toEqual({ epoch: 3, lsn: 7n });
    expect(positionOf(floorAt({ epoch: 0, lsn: 0n }))).toEqual({ epoch: 0, lsn: 0n });
  });
});

const marks = fc.stringMatching(/^[0-9a-f]{24}$/);
const times = fc.integer({ min: 0, max: 2 ** 47 });
const entries: fc.Arbitrary<CacheEntry> = fc.record({
  kind: fc.constantFrom<EntryKind>('value', 'absent', 'outdated', 'floor'),
  floor: marks,
  atLeast: marks,
  atMost: marks,
  loadedAtMs: times,
  freshUntilMs: times,
  payload: fc.string({ unit: 'binary' }),
});

describe('a cache entry', () => {
  it('is parsed to the same fields', async () => {
    await fc.assert(fc.property(entries, (entry) => expect(parseEntry(formatEntry(entry))).toEqual(entry)));
  });

  it('is not parsed from foreign text', async () => {
    await fc.assert(fc.property(fc.string(), (text) => expect(parseEntry(text)).toBeUndefined()));
    expect(parseEntry('')).toBeUndefined();
    expect(parseEntry('{"sku":"MUG","priceMinor":990}')).toBeUndefined();
  });

  it('is not parsed if a character of its header is missing', async () => {
    await fc.assert(
      fc.property(entries, fc.integer({ min: 0, max: 96 }), (entry, length) => {
        expect(parseEntry(formatEntry(entry).slice(0, length))).toBeUndefined();
      }),
    );
  });
});

const at = (epoch: number, lsn: number): string => positionKeyOf({ epoch, lsn: BigInt(lsn) });

const entry: CacheEntry = {
  kind: 'value',
  floor: startPositionKey,
  atLeast: at(2, 100),
  atMost: at(2, 110),
  loadedAtMs: 1_000,
  freshUntilMs: 2_000,
  payload: '{}',
};

const requirement: EntryRequirement = {
  atLeast: startPositionKey,
  epoch: 2,
  generation: { incarnation: '0123456789abcdef', floor: at(1, 50) },
  nowMs: 1_500,
  staleMs: 500,
  protections: {
    nullMarker: true,
    filter: true,
    singleFlight: true,
    staleWhileRevalidate: true,
    jitter: true,
    boundedLoads: true,
    versions: true,
    localCopies: true,
  },
};

describe('judgeEntry returns', () => {
  const judge = (held: Partial<CacheEntry>, asked: Partial<EntryRequirement> = {}): string =>
    judgeEntry(formatEntry({ ...entry, ...held }), { ...requirement, ...asked }).kind;
  const without = (name: keyof EntryRequirement['protections']): Partial<EntryRequirement> => ({
    protections: { ...requirement.protections, [name]: false },
  });

  it.each<[string, string, Partial<CacheEntry>, Partial<EntryRequirement>]>([
    ['fresh before the entry expires', 'fresh', {}, {}],
    ['stale for a limited time afterwards', 'stale', {}, { nowMs: 2_000 }],
    ['a miss after this time', 'miss', {}, { nowMs: 2_500 }],
    [
      'a miss for an expired entry, if stale values are disabled',
      'miss',
      {},
      { nowMs: 2_000, ...without('staleWhileRevalidate') },
    ],
    ['fresh for a null marker before it expires', 'fresh', { kind: 'absent' }, {}],
    ['a miss for an expired null marker', 'miss', { kind: 'absent' }, { nowMs: 2_000 }],
    ['a miss for a null marker, if these are disabled', 'miss', { kind: 'absent' }, without('nullMarker')],
    ['a miss for an invalidated entry', 'miss', { kind: 'outdated' }, {}],
    ['a miss for an entry with only a floor', 'miss', { kind: 'floor' }, {}],
    ['behind, if the reader has seen a later position', 'behind', {}, { atLeast: at(2, 101) }],
    ['fresh, if the reader has seen the same position', 'fresh', {}, { atLeast: at(2, 100) }],
    ['a miss for an entry of an earlier epoch', 'miss', {}, { epoch: 3 }],
    ['fresh for an entry of an epoch that is not known yet', 'fresh', {}, { epoch: 1 }],
    [
      'a miss for an entry from before Redis lost its data',
      'miss',
      {},
      { generation: { incarnation: '', floor: at(2, 101) } },
    ],
    ['a miss if the generation of the cache is unknown', 'miss', {}, { generation: undefined }],
    [
      'fresh for any epoch and generation, if versions are disabled',
      'fresh',
      {},
      { generation: undefined, epoch: 9, ...without('versions') },
    ],
  ])('%s', (_, kind, held, asked) => {
    expect(judge(held, asked)).toBe(kind);
  });

  it('a miss without an entry, and unreadable for foreign text', () => {
    expect(judgeEntry(null, requirement)).toEqual({ kind: 'miss', entry: undefined });
    expect(judgeEntry('hello', requirement)).toEqual({ kind: 'unreadable' });
  });
});
