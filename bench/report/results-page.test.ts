import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { summarizeOrders } from '../order/order-result.js';
import { orderTable } from './order-report.js';
import { readSections, renderPublishedPage, renderResultsPage, resultsPage } from './results-page.js';
import { originOf } from './section.js';

const round = (ordersPerSecond: number, limitPerSecond: number) => ({
  limitPerSecond,
  ordersPerSecond,
  p50Ms: 3.21,
  p99Ms: 9.87,
  statuses: { '201': 100 },
  loadCpuShare: 0.07,
  cpuMsPerOrder: { order: 1 },
});

const machine = {
  date: '2026-01-02T03:04:05.000Z',
  commit: 'abc1234',
  version: '1.2.3',
  cpu: 'a CPU',
  cores: 2,
  memoryGiB: 4,
  kernel: 'linux 6 x64',
  versions: { node: '20.19.0' },
  loadAverage: 0.1,
};

test('the page has the medians of a benchmark, its machine, and the command for a missing one', () => {
  const orders = [summarizeOrders('saga', 10, 16, [round(300, 1000), round(500, 1000), round(450, 1800)])];
  const table = orderTable({ machine, seconds: 5, warmUpSeconds: 5, orders });
  const page = renderResultsPage([
    { title: 'Orders', command: 'npm run bench -- order', measured: { ...table, ...originOf(machine) } },
    { title: 'Store', command: 'npm run bench -- store' },
  ]);
  expect(page).toContain('| saga (stage 10) | 16 | 450 | 3.2 | 9.9 | 1000 | 0.30 (0.25 to 0.50) | 0.45 |');
  expect(page).toContain('`npm run bench -- order`; Tristate 1.2.3; 2026-01-02; [machine A](#machines)\n');
  expect(page).toContain('- A: a CPU, 2 cores, 4 GiB; node 20.19.0\n');
  expect(page).toContain('Not measured yet: `npm run bench -- store`.');
});

test('each subject has one table, whose rows fill its columns', () => {
  const sections = readSections();
  expect(new Set(sections.map(({ title }) => title)).size).toBe(sections.length);
  const uneven = sections.filter(({ measured }) =>
    measured?.rows.some((row) => row.length !== measured.columns.length),
  );
  expect(uneven.map(({ title }) => title)).toEqual([]);
});

test('the page has no internal aim, and no comparison with an earlier version', () => {
  expect(renderPublishedPage().match(/\b(aims?|goals?)\b|this (version|checkout)/gi)).toBeNull();
});

test('each table names the version that it measured', () => {
  const unnamed = readSections().filter(({ measured }) => !/^\d+\.\d+\.\d+$/.test(measured?.version));
  expect(unnamed.map(({ title }) => title)).toEqual([]);
});

test('the page names no commit', () => {
  expect(renderPublishedPage().match(/\b(?=\d*[a-f])(?=[a-f]*\d)[\da-f]{7,8}\b/g)).toBeNull();
});

test('docs/reference/results.md shows what bench/results contains; `npm run bench -- docs` rewrites it', () => {
  expect(readFileSync(resultsPage, 'utf8')).toBe(renderPublishedPage());
});
