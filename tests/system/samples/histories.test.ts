/** A seeded sample of `npm run crash -- --histories`. */
import { expect, it, jest } from '@jest/globals';
import { newProgress } from '#bootstrap/shared/progress.mjs';
import { playRounds } from '../crash/histories/play-rounds.js';

jest.setTimeout(900_000);

/** These rounds lose commit messages, let replicas lag, and kill the primary in the default mode, alone and after its replicas. */
const [seed, rounds] = [46, 5];

it('gives customers only true answers under combined faults', async () => {
  const reports = await playRounds({ seed, progress: newProgress(), isDone: (played) => played === rounds });
  expect(reports.flatMap(({ title, findings }) => findings.map((finding) => `${title}\n${finding}`))).toEqual(
    [],
  );
  // A run in which nothing has happened would pass too.
  for (const count of ['confirmed', 'rejected', 'retried', 'reads'] as const)
    expect(Math.max(...reports.map(({ counts }) => counts[count]))).toBeGreaterThan(0);
  expect(reports.some(({ failovers }) => failovers > 0)).toBe(true);
});
