import { expect, it } from '@jest/globals';
import { formatRoughly } from './figure-text.js';
import { legendOf, stagesOf, tileAt, versionsOf, withThroughput } from './matrix.js';

const rowOf = (cells, unit = 'percent') => ({
  unit,
  cells: cells.flatMap((cell, index) =>
    cell ? { stage: index + 1, rating: cell[0], value: cell[1], unguarded: cell[2] } : [],
  ),
});
const show = (row) =>
  stagesOf([row]).map((stage) => {
    const { state, figure, otherwise } = tileAt(row, stage);
    return [state, figure, otherwise].filter(Boolean).join(', ');
  });

it('has figures only where a stage changes something', () => {
  const row = rowOf([
    ['bad', 100],
    ['bad', 98],
    ['partly', 33.2],
    ['good', 0],
    ['good', 4.6],
    ['bad', 70],
  ]);
  expect(show(row)).toEqual([
    'bad',
    'bad',
    'eased, 33 %, 98 %',
    'cured, 0 %, 33 %',
    'good',
    'broken, 70 %, 5 %',
  ]);
  expect(legendOf([row])).toEqual(['cured', 'eased', 'broken', 'good', 'bad']);
});

it('marks the first stage at which only a default prevents the damage', () => {
  const row = rowOf([
    ['good', 0, 0],
    ['good', 0, 100],
    ['good', 0, 95],
  ]);
  expect(show(row)).toEqual(['good', 'prevented, 0 %, 100 %', 'good']);
});

it('credits no stage after a gap or a doubtful run, and gives its figure', () => {
  const row = rowOf([['bad', 100], undefined, ['good', 0], ['doubtful', 9], ['bad', 80]]);
  expect(show(row)).toEqual(['bad, 100 %', 'good, 0 %', 'doubtful, 9 % ?', 'bad, 80 %']);
  expect(tileAt(row, 2).state).toBe('unmeasured');
});

it('gives the first, the highest and the last price, and draws all of them', () => {
  const row = rowOf(
    [
      ['price', 110],
      ['price', 468],
      ['price', 1_072],
    ],
    'mb',
  );
  expect(show(row)).toEqual(['price, 100 MB', 'price', 'price, 1 GB']);
  expect(
    show(
      rowOf(
        [7, 9, 48, 32].map((ms) => ['price', ms]),
        'ms',
      ),
    ),
  ).toEqual(['price, 7 ms', 'price', 'price, 50 ms', 'price, 30 ms']);
  expect([1, 2, 3].map((stage) => tileAt(row, stage).sharePercent)).toEqual([10, 44, 100]);
});

it('takes the throughput, and its version, from the comparisons that add machines', () => {
  const comparisons = [
    ['own-database', 2, 2],
    ['instances', 3, 2.84],
    ['cache', 7, 2.88],
  ].map(([name, stage, median]) => ({ name, version: '0.9.0', after: { stage }, ratio: { median } }));
  const rows = withThroughput([{ version: '0.10.0' }], comparisons);
  expect(show(rows[0])).toEqual(['bad', 'cured, 2.0×', 'cured, 2.8×']);
  expect(versionsOf(rows)).toBe('0.9.0, 0.10.0');
  expect(versionsOf(rows.toReversed())).toBe('0.9.0, 0.10.0');
  expect(withThroughput([], [])).toEqual([]);
});

it.each([
  [3_122, 'ms', '3 s'],
  [47.7, 'ms', '50 ms'],
  [0.042, 'per-request', '0.04'],
  [14, 'count', '14'],
  [0.33, 'percent', '0.3 %'],
  [99.7, 'percent', '99 %'],
  [null, 'ms', '–'],
])('writes %s %s from one trial as %s', (value, unit, text) => {
  expect(formatRoughly(value, unit)).toBe(text);
});
