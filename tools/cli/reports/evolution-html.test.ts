import { expect, test } from '@jest/globals';
import type { Evolution } from '#contract/console/evolution.js';
import { newTrialForTest } from '#experiments/report-for-test.js';
import { planStage } from '#launcher/plan/plan-stage.js';
import { chartFolder } from '#launcher/repository.js';
import { listStages } from '#launcher/plan/topology.js';
import { renderEvolution } from './evolution-html.js';

const evolution: Evolution = {
  recordedAt: '2026-12-01T10:00:00.000Z',
  version: '1.2.3',
  machine: { cores: 2, memoryMb: 8_192 },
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
      ...{
        id: 'searches',
        pressure: 'Searches',
        measure: 'rows',
        isGain: true,
        experiment: 'x',
        unit: 'count',
      },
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
  const cells = [...page.matchAll(/<a href="#(x-at-\d)">(.*?)<\/a>/g)];
  expect(cells.map(([, , text]) => text)).toEqual([
    '900',
    '9<small>cured</small>',
    '900<small>broken</small>',
    '9 ?',
  ]);
  for (const [, anchor] of cells) expect(page).toContain(`<div class="run" id="${anchor}">`);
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
