import { afterEach, expect, it, jest } from '@jest/globals';
import { version } from 'uuid';
import { newGid } from './new-gid.js';

afterEach(() => void jest.restoreAllMocks());

it('gids have the time, random ends, and rise within a millisecond and when the clock goes back', () => {
  const now = jest.spyOn(Date, 'now');
  const gids = [0x0190_0000_0000, 0x0190_0000_0005, 0x0190_0000_0001].flatMap((nowMs) => {
    now.mockReturnValue(nowMs);
    return Array.from({ length: 300 }, newGid);
  });
  expect(gids[0]).toMatch(/^01900000-0000-/);
  expect(gids).toEqual(gids.toSorted());
  expect(new Set(gids.map((gid) => gid.slice(-10))).size).toBe(gids.length);
  expect(new Set(gids.map(version))).toEqual(new Set([7]));
});
