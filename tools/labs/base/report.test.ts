import { describe, expect, test } from '@jest/globals';

import { baseLab, type BaseResult } from './lab.js';
import { baseReport } from './report.js';
import { renderEvent } from '../shared/report/render-event.js';
import { summarize, type Ending, type Summary } from './tally.js';

const ends = {
  good: { outcome: 'success' },
  degraded: { outcome: 'success', servedBy: 'stale' },
  refused: { outcome: 'failure', cause: 'overloaded' },
  pending: { outcome: 'timeout', cause: 'pending' },
  failed: { outcome: 'timeout', cause: 'server-fault' },
  timeout: { outcome: 'timeout', cause: 'timeout' },
};

function summary(orders: Partial<Record<Ending, number>>, pages: Partial<Record<Ending, number>>): Summary {
  const visits = [orders, pages].flatMap((counts, kind) =>
    Object.entries(counts).flatMap(([ending, length]) =>
      Array.from({ length }, (_, index) => ({ kind, ...ends[ending], dueMs: 100, doneMs: 101 + index })),
    ),
  );
  return summarize(visits, 2);
}

const result: BaseResult = {
  factor: 4,
  deadlineMs: 1_000,
  atOnce: 48,
  capacity: summary({ good: 200 }, { good: 800 }),
  orderThroughput: 125,
  orderLimit: 100,
  without: summary({ good: 20, pending: 100, timeout: 680 }, { good: 400, timeout: 2_800 }),
  with: summary({ good: 180, refused: 620 }, { good: 1_000, degraded: 2_000, failed: 200 }),
  observed: summary({ good: 10, refused: 30 }, { good: 100, refused: 60 }),
  verdict: { ok: true, laws: [{ name: 'money', ok: true, expected: '0', actual: '0' }] },
};

describe('the report of an overload', () => {
  const lines = baseReport.result(result).split('\n');
  const rowsNamed = (name: string): string[][] =>
    lines.filter((line) => line.trim().startsWith(name)).map((line) => line.trim().split(/ {2,}/).slice(1));

  test('shows side by side what became of the requests, in each second', () => {
    expect(rowsNamed('orders')).toEqual([['100', '400', '400']]);
    expect(rowsNamed('good')).toEqual([
      ['100', '10', '90'],
      ['400', '200', '500'],
      ['0', '0', '1,000'],
    ]);
    expect(rowsNamed('PENDING')).toEqual([['0', '50', '0']]);
    expect(rowsNamed('rejected')).toEqual([
      ['0', '0', '310'],
      ['0', '0', '0'],
    ]);
    expect(rowsNamed('too late')).toEqual([
      ['0', '340', '0'],
      ['0', '1,400', '0'],
    ]);
    expect(rowsNamed('p99 of a rejection')).toEqual([
      ['-', '-', '30 ms'],
      ['-', '-', '60 ms'],
    ]);
  });

  test('compares the kept orders with the limit of the machine', () => {
    expect(lines.at(-1)).toMatch(/leaves 100 of them .* kept 90 % of that/);
  });

  test('heads each load with the factor that was offered, not the one that was asked for', () => {
    const limited = { ...result, with: summary({ good: 580 }, { good: 2_320 }) };
    expect(baseReport.result(limited)).toMatch(/4\.0 × without +2\.9 × with shedding/);
  });

  test('says in its verdict that the load has missed the factor', () => {
    const limited = { ...result, with: summary({ good: 180 }, { good: 1_520 }) };
    expect(renderEvent(baseReport, baseLab.judge(limited)[0])).toContain(
      'The load generator reached only 1.7 times the capacity, instead of 4.',
    );
  });

  test('does not lower the capacity after a poor run at its rate', () => {
    const poor = { ...result, capacity: summary({ good: 100, timeout: 100 }, { good: 400, timeout: 400 }) };
    expect(baseLab.judge(poor)).toEqual(baseLab.judge(result));
  });

  test('compares the orders with their throughput, and reports the invariants', () => {
    expect(baseLab.judge(result).map((verdict) => renderEvent(baseReport, verdict))).toEqual([
      '✓ Under overload the shop kept 8 % of its order throughput without load shedding, and 72 % with it.',
      '✓ All 1 invariants hold.',
    ]);
  });
});
