import { expect, test } from '@jest/globals';
import { measureFigure } from '../figures/catalogue.js';
import { workBetween } from './database-work.js';

function reading(count, primary = 'postgres-1') {
  const metrics = [
    `sql_statement_duration_seconds_count{statement="a",process="monolith-1"} ${count}`,
    `sql_statement_duration_seconds_count{statement="a",process="monolith-2"} ${2 * count}`,
    `reads_total{level="eventual",from="postgres-1"} ${count}`,
    `reads_total{level="eventual",from="cache"} ${4 * count}`,
    `cache_reads_total{cache="product",result="hit"} ${2 * count}`,
    `cache_reads_total{cache="product",result="copy"} ${count}`,
    `cache_reads_total{cache="product",result="unavailable"} ${count}`,
  ].join('\n');
  return { metrics, rows: 7 * count, primaries: [primary] };
}

const during = { fromMs: 2_000, toMs: 4_000 };
const requests = Array.from({ length: 50 }, (_, index) => ({ kind: 0, dueMs: index * 200, status: 200 }));
const load = { plan: { durationMs: 10_000, kinds: [{ name: 'hot-sku', expected: [200] }] }, requests };

function measure(figure, before, after) {
  const whole = workBetween({ fromMs: 0, toMs: 10_000 }, reading(0), reading(1_000));
  const database = [whole, workBetween(during, before, after) ?? []].flat();
  return measureFigure({ figure, during }, { load, database });
}

test.each([
  ['statements', 3],
  ['rows-read', 7],
  ['primary-reads', 20],
  ['cache-hit-rate', 75],
])('%s counts the work and the requests of its time span', (figure, value) => {
  expect(measure(figure, reading(100), reading(110))).toBe(value);
});

test('a failover spoils only the share of the primary', () => {
  expect(measure('primary-reads', reading(100), reading(110, 'postgres-2'))).toBeNull();
  expect(measure('statements', reading(100), reading(110, 'postgres-2'))).toBe(3);
});

test('counters that were lost or could not be read give no value', () => {
  expect(measure('statements', reading(100), reading(5))).toBeNull();
  expect(measure('statements', reading(100), { ...reading(110), metrics: undefined })).toBeNull();
  expect(measure('rows-read', { ...reading(100), rows: undefined }, reading(110))).toBeNull();
});
