import { expect, it } from '@jest/globals';
import { Cleanup } from '#shop-access/cleanup.js';
import { newReportForTest, newTrialForTest } from '../report-for-test.js';
import { OwnShops } from '../shop/own-shops.js';
import { readExperiment } from './read-experiment.js';
import { Source } from './source.js';

async function problemsOf(text) {
  try {
    const experiment = readExperiment(new Source('x.yaml', text));
    await new OwnShops(new Cleanup()).check(experiment);
    experiment.source.throwProblems();
    return [];
  } catch (error) {
    return error.problems.map(({ zh }) => zh);
  }
}

it.each([
  ['laod: {}', '未知的键“laod”：是不是想写 load？'],
  ['rounds: many', 'rounds 必须是 1 到 '],
  ['load: {}\nload: {}', '不是有效的 YAML：键不能重复'],
  [
    'load: { duration: 5s }\ntimeline: [{ at: 9s, kill: order-1 }]',
    '这个步骤在 9s 开始，但负载在 5s 就结束了',
  ],
  [
    'shop: { stage: 1 }\nload: { protocol: tcc, scenario: order }',
    '需要阶段 10 的协调者和控制平面，但阶段 1 的商店没有',
  ],
])('explains %j in Chinese', async (text, expected) => {
  expect(await problemsOf(`question: Why?\n${text}\n`)).toEqual([expect.stringContaining(expected)]);
});

it.each([
  'load: { rate: 5',
  'about: "open',
  'about: *nothing',
  'load:\n    rate: 5\n  duration: 5s',
  'load: { retry: { attempts: 1, hedge: 50ms } }',
  'load: { timeout: 1s, retry: { hedge: 2s } }',
  'load: { headers: { Host: example } }',
  'shop: { values: { services.order.replicas: many } }',
  'shop: { values: { services.order.replicas: -1 } }',
  'shop: { values: { postgres.layout: round } }',
  'shop: { values: { machines.cpu: 500 } }',
  'shop: { values: { transport: rest } }',
  'shop: { values: { postgres.orderShards: 2, store.replicas: 0 } }',
  'timeline: [{ at: 1s, fault: crash }]',
  'timeline: [{ at: 1s, fault: coordinator.decision.after-lag=crash }]',
  'timeline: [{ at: 1s, fault: coordinator.decision.after-log=duplicate }]',
  'timeline: [{ at: 1s, fault: "coordinator.decision.after-log=crash:5" }]',
])('leaves no English sentence in the problems of %j', async (text) => {
  const problems = await problemsOf(`question: Why?\n${text}\n`);
  expect(problems).not.toEqual([]);
  expect(problems.filter((zh) => /[a-z]{2,} [a-z]{2,}/i.test(zh))).toEqual([]);
});

it('reports an expectation and its figure in Chinese', () => {
  const text = 'question: Why?\nexpect: [{ figure: failure-rate, min: 20%, max: 50% }]\n';
  const report = newReportForTest(text, { default: [newTrialForTest({ 'failure-rate': 60 })] });
  expect(report.figures[0].zh.key).toBe('失败率');
  expect(report.zh.answer).toBe('不成立：预期失败率 至少为 20 %，至多为 50 %，实测为 60 %。');
});
