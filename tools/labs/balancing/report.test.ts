import { expect, test } from '@jest/globals';
import { toBlock } from '#compare/rule/figures.js';
import { judge } from '#compare/rule/judge.js';
import { Histogram } from '#protocols/histogram.js';
import { balancingLab } from './lab.js';
import { balancingReport, renderBalancingPage } from './report.js';
import { en, zh } from './texts.js';

test.each([
  ['lowest-p99', [20, 20, 20, 20, 20], 'p99 latency 20.0 ms instead of 50.0 ms'],
  ['no-winner', [50, 50, 50, 50, 50], 'no strategy gains more than 5.0 ms (10 %) of mean latency'],
  ['unknown', [20, 60, 20, 45, 30], 'the true difference may be anything'],
])('the verdict is %s for blocks of %j ms beside 50 ms', (code, latenciesMs, sentence) => {
  const block = (ms) => toBlock(Array(2_000).fill(ms), 2_000, 0);
  const rounds = latenciesMs.map((ms) => new Map(Object.entries({ 'ip-hash': block(50), ewma: block(ms) })));
  const { duels, ...judgement } = judge(rounds, ['ip-hash', 'ewma'], 'p99');
  const figures = {
    shares: { a: 0.5, b: 0.5 },
    fairness: 1,
    requests: 10_000,
    errorCount: 0,
    retries: 0,
    rounds,
  };
  const latencies = {
    meanMs: 50,
    p50Ms: 50,
    p95Ms: 50,
    p99Ms: 50,
    p999Ms: 50,
    latency: new Histogram().toCounts(),
  };
  const rows = [
    { strategy: 'ip-hash', side: 'nginx', movedShare: 0.75, ...figures, ...latencies },
    { strategy: 'ewma', side: 'caller', duel: duels.get('ewma'), ...figures, ...latencies },
  ];
  const result = { scenario: 'one-slow', rate: 10, seconds: 1, seed: 1, ...judgement, rows };
  expect(balancingLab.judge({ results: [result] })).toMatchObject([{ code, ok: code !== 'unknown' }]);
  const text = balancingReport.act?.({ kind: 'act', code: 'scenario', ...result });
  expect(text).toMatch(/ip-hash +baseline +nginx +5 +50\/50 .* 75 %/);
  const page = renderBalancingPage([result], new Date(0));
  expect([text, page]).toEqual([expect.stringContaining(sentence), expect.stringContaining(sentence)]);
  expect(page.includes('class="best"')).toBe(code === 'lowest-p99');
  expect(page).not.toMatch(/NaN|undefined|Infinity|<script/);
});

test.each([
  ['uneven-weights', true],
  ['one-slow', false],
])('the verdict of %s names the weights: %s', (scenario, namesWeights) => {
  const verdict = { scenario, strategies: ['least-conn'], p99Ms: 20 };
  expect(en.verdicts['lowest-p99'](verdict).includes('weights.')).toBe(namesWeights);
  expect(zh.verdicts['lowest-p99'](verdict).includes('权重')).toBe(namesWeights);
});
