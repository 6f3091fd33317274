import { expect, test } from '@jest/globals';
import { neverActed, newReportForTest, newTrialForTest } from '#experiments/report-for-test.js';
import { renderExperiment } from './experiment-html.js';
import { renderJunit } from './experiment-junit.js';
import { describeExperiment } from './experiment-text.js';

const markup = '</title></pre>]]><script>"&';
const quoted = JSON.stringify(markup);
const trial = newTrialForTest({ p99: 30 });
const mark = { verb: 'kill', label: markup, targets: [], fromMs: 0, toMs: 0, acted: true };
const report = newReportForTest(
  `question: ${quoted}\nabout: ${quoted}\nvariants: { ${quoted}: {}, b: {} }\nexpect: [{ figure: p99, max: 20ms }]`,
  {
    [markup]: [{ ...trial, course: { ...trial.course, marks: [mark], servedBy: { [markup]: [1] } } }],
    b: [newTrialForTest({ p99: 1 }, { doubts: [neverActed] })],
  },
);

test.each([renderExperiment, renderJunit])('text of the file stays text in %p', (render) => {
  expect(render(report)).toContain('&lt;script&gt;&quot;&amp;');
  expect(render(report)).not.toMatch(/<script|]]>/);
});

test('the bars of one figure share a scale across variants and spans', () => {
  const trialWith = (early, late) => [
    newTrialForTest({ 'p95 during 0s-1s': early, 'p95 during 1s-2s': late }),
  ];
  const spans = newReportForTest(
    'question: q\nvariants: { a: {}, b: {} }\nfigures: [{ figure: p95, during: 0s-1s }, { figure: p95, during: 1s-2s }]',
    { a: trialWith(10, 100), b: trialWith(20, 50) },
  );
  const widths = [...renderExperiment(spans).matchAll(/class="bar" style="width: ([\d.]+)%/g)];
  expect(widths.slice(0, 4).map(([, width]) => Number(width))).toEqual([9, 18, 90, 45]);
});

test('the page loads nothing', () => {
  expect(renderExperiment(report)).not.toMatch(/\b(src|href)=|url\(|@import/);
});

test('JUnit counts a failed expectation as a failure, and all that is undecided as errors', () => {
  expect(renderJunit(report)).toContain('<testsuites tests="4" failures="1" errors="2" time="');
});

test('JUnit has the reason of a failure as its text, and the duration of the trials', () => {
  const junit = renderJunit(report);
  expect(junit).toMatch(/<failure message="([^"]+)" type="fails">\1<\/failure>/);
  expect(junit).toContain(
    `name="the trials go as planned" time="${(trial.course.durationMs / 1_000).toFixed(3)}"`,
  );
});

test('a report of a starved machine says so before its figures, and shows the round that failed', () => {
  const doubts = [{ code: 'starved' as const, text: 'The machine was starved.' }];
  const starved = newReportForTest('question: q\nrounds: 2\nexpect: [{ figure: p99, max: 20ms }]', {
    default: [newTrialForTest({ p99: 1 }), newTrialForTest({ p99: 30 }, { doubts })],
  });
  expect(describeExperiment(starved)).toMatch(
    /^q\n\? Undecided.*\n\n! This machine was busy during 1 of 2 trials.*not met in round 2/s,
  );
  expect(renderExperiment(starved)).toMatch(/was busy.*<table.*<h2>Round 2 over time.*<summary>Round 1</s);
});

test.each([describeExperiment, renderExperiment])(
  '%p begins with the broken invariant, and shows its values and its orders',
  (render) => {
    const violations = [{ name: 'money adds up', expected: '6000000', actual: '6002400', orders: 23 }];
    const invariants = { ok: false, count: 1, broken: ['money adds up (found: 6002400)'], violations };
    const text = render(
      newReportForTest('question: q\nanswer: All is well.\nabout: Why.\nexpect: [{ invariants: hold }]', {
        default: [newTrialForTest({}, { invariants })],
      }),
    );
    expect(text).toMatch(
      /Failed: the invariant “money adds up” is broken, which affects 23 orders\..*Why\..*Expected 6,000,000, found 6,002,400 \(\+2,400\)\. It affects 23 orders\./s,
    );
    // Ignore the last section of the HTML report: it quotes the experiment file, which contains this answer.
    expect(text.split('<h2>The file')[0]).not.toContain('All is well');
  },
);

test.each([describeExperiment, renderExperiment])(
  '%p marks only the value of the doubtful variant',
  (render) => {
    expect(render(report)).toContain('1 ms (?)');
    expect(render(report)).not.toMatch(/(30 ms|p99) \(\?\)/);
  },
);

test('one plot before the table has the latencies of all variants, summed over their rounds', () => {
  const round = (counts, errors) =>
    newTrialForTest({ p50: 1 }, { latencies: { figure: 'p50', counts, errors } });
  const trials = { a: [round([1], 0), round([2, 0, 1], 0)], b: [round([0, 1], 1), round([], 3)] };
  const html = renderExperiment(newReportForTest('question: q\nvariants: { a: {}, b: {} }', trials));
  const bars = html.split('<table')[0].matchAll(/<rect x="(\d+)"[^>]*class="(\w+)"><title>(.*?)</g);
  expect([...bars].map((bar) => bar.slice(1).join(' '))).toEqual([
    '220 success 75 %',
    '334 success 25 %',
    '277 success 20 %',
    '840 failure 80 %',
  ]);
});

test('a Chinese report has English sentences only where it says so', () => {
  const text = 'question: 问\nexpect: [{ figure: p99, max: 20ms }, { invariants: hold }]';
  const english = newReportForTest(text, { default: [trial] });
  const page = renderExperiment({ ...english, answer: english.zh.answer }, 'zh');
  const visible = page
    .replace(/<(style|pre|div lang="en").*?<\/(style|pre|div)>/gs, '')
    .replace(/<[^>]*>/g, '\n');
  expect(visible.match(/[a-z]{2,} [a-z]{2,}/gi)).toBeNull();
});
