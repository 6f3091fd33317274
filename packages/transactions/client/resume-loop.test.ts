import { describe, expect, it } from '@jest/globals';
import { ResumeLoop } from './resume-loop.js';

const nothing = () => undefined;
const logger = { debug: nothing, info: nothing, warn: nothing, error: nothing, fatal: nothing };

/** Runs rounds over the records from 0 on. Returns the records of each round, and those that remain. */
async function runRounds(count: number, rounds: number, resume: (record: number) => boolean) {
  const left = new Set(Array.from({ length: count }, (_, record) => record));
  const resumed: number[][] = [];
  let scheduled = (_round: () => void): void => undefined;
  const nextRound = () => new Promise<() => void>((resolve) => (scheduled = resolve));
  const clock = {
    nowMs: () => 0,
    soon: nothing,
    after: (_: number, run: () => void) => (scheduled(run), nothing),
  };
  const records = {
    unfinished: async (_: number, limit: number) => [...left].slice(0, limit),
    async resume(record: number) {
      resumed.at(-1)?.push(record);
      if (resume(record)) left.delete(record);
    },
  };
  let next = nextRound();
  new ResumeLoop(records, logger, clock).start();
  while (resumed.length < rounds) {
    const round = await next;
    next = nextRound();
    resumed.push([]);
    round();
  }
  await next;
  return { resumed, left: [...left] };
}

describe('the resume loop', () => {
  it.each([50, 120])('reaches a record behind %i that never end', async (stuck) => {
    const { left } = await runRounds(stuck + 1, 3, (record) => record === stuck);
    expect(left).toHaveLength(stuck);
  });

  it('reaches a record behind those that throw', async () => {
    const { left } = await runRounds(51, 2, (record) => {
      if (record < 50) throw new Error('broken');
      return true;
    });
    expect(left).not.toContain(50);
  });

  it('returns to the oldest records, and has no idle round', async () => {
    const { resumed } = await runRounds(100, 4, () => false);
    expect(resumed.map((round) => [round[0], round.length])).toEqual([
      [0, 50],
      [50, 50],
      [0, 50],
      [50, 50],
    ]);
  });

  it.each([0, 700, 9_100, 9_900, 10_500, 11_300, 12_900])(
    'rests without open transactions, and still resumes a transaction of %i ms within 4 s',
    async (createdAtMs) => {
      let nowMs = 0;
      let queries = 0;
      let resumedAtMs;
      let scheduled;
      const nextRound = () => new Promise((resolve) => (scheduled = resolve));
      const clock = { nowMs: () => nowMs, after: (delayMs, run) => (scheduled({ delayMs, run }), nothing) };
      const records = {
        unfinished: async (olderThanMs) => {
          queries += 1;
          return resumedAtMs === undefined && nowMs - createdAtMs >= olderThanMs ? ['order'] : [];
        },
        resume: async () => (resumedAtMs = nowMs),
      };
      let next = nextRound();
      new ResumeLoop(records, logger, clock).start();
      while (nowMs < 100_000) {
        const { delayMs, run } = await next;
        next = nextRound();
        nowMs += delayMs;
        run();
      }
      expect(resumedAtMs - createdAtMs).toBeLessThanOrEqual(4_000);
      expect(queries).toBeLessThan(40);
    },
  );

  it('finishes a backlog at 50 records a round', async () => {
    expect((await runRounds(200, 4, () => true)).left).toEqual([]);
  });
});
