import { expect, test } from '@jest/globals';
import { nameBottleneck } from './bottleneck.js';

const cpu = { cores: 4, idle: 2, loadTester: 0.2, shop: { monolith: 0.5, postgres: 1.2 }, others: 0.1 };

test.each([
  [{ shop: { monolith: 0.95, postgres: 1.2 } }, 'process', 'monolith'],
  [{ cores: 2, idle: 0 }, 'cores', 'postgres'],
  [{}, 'waiting', 'postgres'],
  [{ loadTester: 0.95 }, 'generator', undefined],
  [{ idle: 0, others: 2.1 }, 'starved', undefined],
  [{ shop: {}, idle: 0, others: 3.8 }, 'unknown', undefined],
])('%j: %s %s', (changes, kind, process) => {
  const found = nameBottleneck({ ...cpu, ...changes }, 1);
  expect([found.kind, found.process]).toEqual([kind, process]);
});
