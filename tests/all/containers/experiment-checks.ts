import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { ExperimentReport } from '#contract/console/experiment.js';
import type { RunCommand } from './load-checks.js';

/** @returns the JSON of `tristate run`, whose exit code also depends on the speed of the machine */
async function runFile(tristate: RunCommand, text: string): Promise<ExperimentReport & { error?: string }> {
  const folder = mkdtempSync(path.join(tmpdir(), 'tristate-files-'));
  try {
    writeFileSync(path.join(folder, 'x.yaml'), text);
    const running = tristate('run', path.join(folder, 'x.yaml'), '--json');
    const output = await running.catch((error: { stdout: string }) => error.stdout);
    return JSON.parse(output) as ExperimentReport;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** An experiment on a shop that runs already: its precondition counts, and each of its steps acts. */
export async function checkExperiment(tristate: RunCommand, load = 'seed: 1'): Promise<string> {
  const { error } = await runFile(tristate, 'question: Which stage?\nshop: { stage: 4 }');
  assert.match(error ?? '', /x.yaml:2:9: this needs stage 4, but the shop at .* runs stage 10/);
  const report = await runFile(
    tristate,
    `question: Does each step act?
shop: { stage: 10, values: { services: { inventory: { replicas: 2 } } } }
load: { rate: 30, duration: 6s, warm-up: 1s, clients: 2, scenario: { hot-sku: 4, order: 1 }, strategy: weighted, ${load} }
timeline:
  - { at: 0s, slow: inventory-2, by: 50ms }
  - { at: 0s, fail: inventory-1, share: 30% }
  - { at: 1s, for: 1s, pause: account-2 }
  - { at: 3s, kill: active-coordinator }`,
  );
  const trial = report.variants?.[0]?.trials[0];
  assert.ok(trial !== undefined, report.error);
  const { course, figures, invariants, doubts } = trial;
  assert.deepEqual(
    course.marks.map(({ acted }) => acted),
    [true, true, true, true],
    JSON.stringify(doubts),
  );
  assert.deepEqual([figures['lost-orders'], figures['half-done-orders'], invariants?.broken], [0, 0, []]);
  assert.ok(Number(figures['confirmed-orders']) > 0, JSON.stringify(figures));
  return `${report.verdict}; ${figures['confirmed-orders']} confirmed orders${doubts.map(({ text }) => `; ${text}`).join('')}`;
}
