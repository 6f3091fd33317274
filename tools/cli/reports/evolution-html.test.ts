import { expect, test } from '@jest/globals';
import type { Evolution } from '#contract/console/evolution.js';
import { newTrialForTest } from '#experiments/report-for-test.js';
import { planStage } from '#launcher/plan/plan-stage.js';
import { chartFolder } from '#launcher/repository.js';
import { listStages } from '#launcher/plan/topology.js';
import { renderEvolution } from './evolution-html.js';
import { describeEvolution } from './evolution-text.js';

const origin = {
  recordedAt: '2026-12-01T10:00:00.000Z',
  version: '1.2.3',
  machine: { cores: 2, memoryMb: 8_192 },
};
const evolution: Evolution = {
  ...origin,
  load: { requestsPerSecond: 200, seconds: 1, percent: { order: 20 } },
  stages: [
    {
      stage: 4,
      outcomes: { success: 190, failure: 7, timeout: 3 },
      p50Ms: 4,
      p99Ms: 21,
      killed: 'monolith-1',
      killedAtMs: 500,
      maxGapMs: 230,
      confirmed: [4, 4, 4, 4, 4, 0, 0, 4, 4, 4],
      processes: 5,
      memoryMb: 400,
      invariants: { ok: true, count: 14 },
      wasOnTime: true,
    },
  ],
  matrix: [
    {
      ...origin,
      id: 'searches',
      pressure: 'Searches',
      measure: 'rows',
      isGain: true,
      experiment: 'x',
      unit: 'count',
      cells: [
        { stage: 3, value: 900, rating: 'bad' },
        { stage: 4, value: 9, rating: 'good' },
        { stage: 5, value: 900, rating: 'bad' },
        { stage: 6, value: 9, rating: 'doubtful' },
      ],
    },
  ],
  runs: [3, 4, 5, 6].map((stage) => ({ experiment: 'x', stage, ...newTrialForTest({}) })),
};

test('each cell of the matrix opens its run, and says what its stage has changed', () => {
  const page = renderEvolution(evolution, listStages(chartFolder).map(planStage));
  const cells = [...page.matchAll(/<a href="#(x-at-\d)".*?>(.*?)<\/a>/g)];
  expect(cells.map(([, , text]) => text)).toEqual([
    '900',
    '<small>900 →</small>9',
    '<small>9 →</small>900',
    '9 ?',
  ]);
  for (const [, anchor] of cells) expect(page).toContain(`<div class="run" id="${anchor}">`);
});

test('the text has a sign for each stage, the figures that change, and the origin of each row', () => {
  const cells = [
    { stage: 4, value: 0, unguarded: 0, rating: 'good' },
    { stage: 5, value: 0, unguarded: 95, rating: 'good' },
  ];
  const lag = {
    ...evolution.matrix[0],
    pressure: 'Lag',
    note: 'A default prevents it.',
    version: '2.0.0',
    cells,
  };
  const text = describeEvolution({ ...evolution, stages: [], matrix: [...evolution.matrix, lag] });
  expect(text.split('\n').filter(Boolean)).toEqual([
    'stage     3  4  5  6',
    'Searches  ░  ✓  ✗  ?  rows: 900 → 9 → 900 → 9 ?',
    'Lag          ·  ○     rows: 0 → 0, not 95',
    '✓ fixed here  ○ prevented  ✗ broken here  · passes  ░ fails  ? doubtful run  blank: not measured',
    'A default prevents it.',
    'Recorded on 2026-12-01 with Tristate 1.2.3, on 2 cores with 8 GB of memory.',
    'Lag: recorded on 2026-12-01 with Tristate 2.0.0, on 2 cores with 8 GB of memory.',
  ]);
});

test('the page describes every stage, and has the figures of those that ran', () => {
  const plans = listStages(chartFolder).map(planStage);
  const page = renderEvolution(evolution, plans);
  for (const { number, gain } of plans) {
    expect(page).toContain(`id="stage-${number}"`);
    expect(page).toContain(gain);
  }
  expect(page.match(/One instance killed/g)).toHaveLength(1);
  expect(page).toContain('no orders for 0.2 s');
  expect(page).toContain('Recorded on 2026-12-01');
});

test('the page needs nothing but itself, in both themes', () => {
  const page = renderEvolution(evolution, listStages(chartFolder).map(planStage));
  expect(page).not.toMatch(/<script|url\(|@import|https?:/);
  expect(page).toContain('<html lang="en" class="report">');
  expect(page).toMatch(/prefers-color-scheme: dark\) \{[^{]*\.report,[^{]*\{\s+--success: #/);
});
