import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import { ResultsLog } from './results-log.js';

test("the log counts nginx's own rejections apart from failures, is emptied, and forgets old results", () => {
  jest.useFakeTimers({ now: 100_000 });
  const folder = mkdtempSync(join(tmpdir(), 'tristate-results-'));
  const path = join(folder, 'results.log');
  const log = new ResultsLog(folder);
  try {
    expect(log.read()).toBeUndefined();
    const endings = [
      '201 0.020 -',
      '201 0.400 -',
      '503 0.000 -',
      '503 0.001 no-primary',
      '504 6.000 -',
      '50',
    ];
    writeFileSync(path, endings.map((ending) => `100.000 orders ${ending}`).join('\n'));
    jest.advanceTimersByTime(1_000);
    expect(readFileSync(path, 'utf8')).toBe('');
    expect(log.read()).toEqual({ orders: [{ agoMs: 1_000, served: 1, slow: 1, rejected: 1, failed: 2 }] });
    jest.advanceTimersByTime(10_000);
    expect(log.read()).toEqual({ orders: [] });
  } finally {
    log.close();
    jest.useRealTimers();
    rmSync(folder, { recursive: true });
  }
});
