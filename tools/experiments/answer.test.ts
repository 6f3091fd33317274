import { describe, expect, test } from '@jest/globals';
import { listShipped, openShipped } from './file/find-file.js';
import { readExperiment } from './file/read-experiment.js';
import { Source } from './file/source.js';
import { neverActed, newReportForTest, newTrialForTest } from './report-for-test.js';

const file = (rest: string) => `question: q\nvariants: { old way: {}, new: {} }\n${rest}`;
const answered = file(`answer: Yes, for {outage in old way}, and {lost-orders in Old_Way} orders were lost.
zh:
  question: 问
  answer: 会，持续｛outage in old way｝。
expect: [{ figure: lost-orders, variant: new, max: 0 }]`);
const trials = (figures: Record<string, number | null>, more = {}) => [newTrialForTest(figures, more)];
const old = trials({ outage: 6_900, 'lost-orders': 68 });

describe("the file's answer", () => {
  test('has its figures filled in if the expectations hold', () => {
    const report = newReportForTest(answered, { 'old way': old, new: trials({ 'lost-orders': 0 }) });
    expect(report.answer).toBe('Yes, for 6.9 s, and 68 orders were lost.');
    expect(report.zh.answer).toBe('会，持续6.9 s。');
  });

  test('gives way to the expectation that failed', () => {
    const report = newReportForTest(answered, { 'old way': old, new: trials({ 'lost-orders': 3 }) });
    expect(report.answer).toBe('Failed in “new”: expected that lost-orders is at most 0, but found 3.');
    expect(report.zh.answer).toMatch(/^不成立：在“new”中，预期丢失的订单.*实测为 3。$/);
  });

  test('gives way to the reason of an undecided run', () => {
    const doubtful = trials({ 'lost-orders': 0 }, { doubts: [neverActed] });
    const report = newReportForTest(answered, { 'old way': old, new: doubtful });
    expect(report.answer).toMatch(/^Undecided in “new”: the step never acted/);
    expect(report.zh.answer).toMatch(/^在“new”中，无法判定：时间线中的一个步骤没有生效/);
  });

  test('is not printed with a gap', () => {
    const unmeasured = trials({ outage: null, 'lost-orders': 0 });
    const report = newReportForTest(answered, { 'old way': unmeasured, new: trials({ 'lost-orders': 0 }) });
    expect([report.verdict, report.answer]).toEqual([
      'holds',
      expect.stringMatching(/^One round names no winner/),
    ]);
  });

  test.each(listShipped())('of %s exists in English and in Chinese, with the same placeholders', (name) => {
    const { en = [], zh = [] } = readExperiment(openShipped(name)).answer;
    const placeholdersOf = (parts: typeof en) =>
      new Set(parts.flatMap((part) => (typeof part === 'string' ? [] : `${part.key} in ${part.variant}`)));
    expect(placeholdersOf(en).size).toBeGreaterThan(0);
    expect(placeholdersOf(zh)).toEqual(placeholdersOf(en));
    expect(zh.filter((part) => typeof part === 'string').join('')).toMatch(/\p{Script=Han}/u);
  });
});

describe('a placeholder', () => {
  const figures =
    'figures: [{ figure: outage, during: 0s-2s }, { figure: outage, during: 2s-4s }, { figure: p99, scenario: order }]';
  const read = (answer: string) =>
    readExperiment(new Source('x.yaml', file(`answer: "${answer}"\n${figures}`)));

  test.each([
    ['{p99 in new}', 'p99'],
    ['{p99 (order) in new}', 'p99 (order)'],
    ['{ Outage 2s–4s in NEW }', 'outage during 2s-4s'],
    ['{throughput in new}', 'throughput'],
  ])('%s means the figure %s, which the report then has', (answer, key) => {
    const experiment = read(answer);
    expect(experiment.answer.en?.[1]).toEqual({ key, variant: 'new' });
    expect(experiment.figures.map(({ figure }) => figure)).toContain(key.split(' ')[0]);
  });

  test.each([
    ['{lost-order in new}', /^x.yaml:3:1: {lost-order in new} in the answer: unknown figure .*lost-orders/],
    ['{}', /a placeholder looks like {p99 in old way}/],
    ['{p99}', /name one of the variants old way, new, as in {p99 in old way}/],
    ['{p99 in nwe}', /unknown variant "nwe"/],
    ['{outage in new}', /which figure is meant: outage during 0s-2s, or outage during 2s-4s/],
    ['{p95 during 1s-2s in new}', /add this figure under "figures"/],
    ['{recovery-time in new}', /^x.yaml:3:1: recovery-time counts from the last step/],
    ['{p99 in new', /a brace without its partner/],
  ])('%s is refused', (answer, message) => {
    expect(() => read(answer)).toThrow(message);
  });
});

test.each(['{p99} is the p99.', 'Yes: {p99}.'])('the unquoted answer %s gets a hint', (answer) => {
  expect(() => readExperiment(new Source('x.yaml', `question: q\nanswer: ${answer}`))).toThrow(
    /^x.yaml:2:.*Put a text in quotes/,
  );
});

test('a limit belongs to slow-share, and tells two such figures apart', () => {
  const read = (text: string) => readExperiment(new Source('x.yaml', `question: q\n${text}`));
  const { answer } = read(
    'answer: It is {slow-share over 1s}.\nfigures: [slow-share]\nexpect: [{ figure: slow-share, limit: 1s, max: 1% }]',
  );
  expect(answer.en?.[1]).toEqual({ key: 'slow-share over 1s', variant: 'default' });
  expect(() => read('figures: [{ figure: p99, limit: 1s }]')).toThrow('"limit" belongs to slow-share');
});

describe('without an answer in the file, the report begins with', () => {
  const rounds = (...values: number[]) => values.map((p99) => newTrialForTest({ p99 }));
  const compared = file('rounds: 2\nfigures: [p99]');

  test('the winner', () => {
    expect(newReportForTest(compared, { 'old way': rounds(200, 210), new: rounds(10, 12) }).answer).toBe(
      '“new” won on p99, with 11 ms against 205 ms in “old way”.',
    );
  });

  test('the winner, even if another figure is undecided', () => {
    const open = `${compared}\nexpect: [{ figure: p50, variant: new, max: 1s }]`;
    const report = newReportForTest(open, { 'old way': rounds(200, 210), new: rounds(10, 12) });
    expect(report.verdict).toBe('undecided');
    expect(report.answer).toMatch(/^“new” won on p99, .*”\. Undecided whether p50 is at most 1 s/);
  });

  test('the lack of a winner', () => {
    expect(newReportForTest(compared, { 'old way': rounds(10, 30), new: rounds(20, 22) }).answer).toBe(
      'No variant won: p99 was 20 ms in “old way” and 21 ms in “new”.',
    );
  });

  test('the orders that the winner lost', () => {
    const lossy = [10, 12].map((p99) => newTrialForTest({ p99, 'lost-orders': 2 }));
    expect(newReportForTest(compared, { 'old way': rounds(200, 210), new: lossy }).answer).toMatch(
      /^“new” won .*; but in “new” the shop lost 2 confirmed orders\.$/,
    );
  });

  test('the first figures of a single variant', () => {
    const only = trials({ 'success-rate': 100, p50: 2, p90: 5, p99: 9 });
    expect(newReportForTest('question: q', { default: only }).answer).toBe(
      'The experiment measured: success-rate 100 %, p50 2 ms, p90 5 ms, and p99 9 ms.',
    );
  });
});

describe("the verdict on a user's command", () => {
  const watch = 'question: q\nanswer: All is well.\nexpect: [{ invariants: hold }]';
  const newVersions = ['order 2 (canary, 10 %)'];
  const failing = (code, observed) => ({ code, text: code, verdict: 'fails', observed });
  const violations = [{ name: 'money adds up', expected: '1', actual: '2', orders: 3 }];
  const invariants = { ok: false, count: 1, broken: ['money adds up'], violations };
  const differences = [
    { text: 'a balance is wrong' },
    { route: 'GET /a', text: 'order-canary-1 answered GET /a wrongly' },
  ];

  test.each([
    [
      { newVersions, differences, checks: [failing('books', '2 differences')] },
      { invariants },
      'Failed with the new order 2 (canary, 10 %): order-canary-1 answered GET /a wrongly; 1 more check failed.',
    ],
    [
      { newVersions, checks: [failing('routes', 'a new version hangs on GET /a')] },
      {},
      'Failed with the new order 2 (canary, 10 %): a new version hangs on GET /a.',
    ],
    [
      { newVersions: [] },
      { invariants },
      'Failed: the invariant “money adds up” is broken, which affects 3 orders.',
    ],
    [
      { newVersions: [] },
      {},
      'All is well. No new version was seen, so this verdict says nothing about a release.',
    ],
    [{ newVersions, shapeChanges: ['a new field'] }, {}, 'All is well. The answers have changed in 1 field.'],
    [{ newVersions }, {}, 'All is well.'],
  ])('case %#', (command, more, answer) => {
    expect(newReportForTest(watch, { default: trials({}, { command, ...more }) }).answer).toBe(answer);
  });
});

test('a missed deadline on a busy machine is not called both undecided and broken', () => {
  const violations = [{ name: 'in time', expected: '0', actual: '1', isDeadline: true }];
  const invariants = { ok: false, count: 1, broken: ['in time'], violations };
  const busy = trials({}, { invariants, doubts: [{ code: 'starved', text: '' }] });
  expect(newReportForTest('question: q\nexpect: [{ invariants: hold }]', { default: busy }).answer).toBe(
    'Undecided: other programs kept this machine too busy; an invariant was broken at the end, but the shop may have lacked the time to finish its orders.',
  );
});
