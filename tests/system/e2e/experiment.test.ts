import { execSync, spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { readRunRecord } from '#launcher/state/run-record.js';
import { findStateFolder } from '#launcher/state/state-folder.js';
import { shopFoldersOf, useExperiments } from './experiments.js';
import { cliPath, isRunning, START_DEADLINE_MS } from './shop.js';
import { waitUntil } from './wait-until.js';

describe('tristate run', () => {
  const { pathOf, write, run } = useExperiments();

  it('refuses a file with exit code 2, and says so in JUnit', async () => {
    const utf16 = Buffer.from('\ufeffquestion: 为什么？\r\nlaod: {}\r\n', 'utf16le');
    const { exitCode, report } = await run(utf16, '--junit', pathOf('invalid.xml'));
    expect(exitCode).toBe(2);
    expect(report.error).toMatch(/experiment.yaml:2:1: unknown key "laod": did you mean load\?/);
    expect(readFileSync(pathOf('invalid.xml'), 'utf8')).toContain('errors="1"');
  });

  it(
    'measures a fault on a shop of its own, and shows a request behind a false expectation',
    async () => {
      const { exitCode, report } = await run(
        `question: What fails?
shop: { stage: 1 }
load: { rate: 10, duration: 3s, warm-up: 0, clients: 1, scenario: order }
timeline:
  - { at: 0s, fail: order-taker, share: 50% }
  - { at: 0s, slow: order-taker, by: 1ms }
expect: [{ figure: failed-requests, max: 0 }]`,
        '--html',
        pathOf('report.html'),
      );
      const [trial] = report.variants[0]?.trials ?? [];
      expect(trial?.course.marks.map(({ acted }) => acted)).toEqual([true, true]);
      const {
        'failed-requests': failed = 0,
        'confirmed-orders': confirmed = 0,
        ...others
      } = trial?.figures ?? {};
      expect(failed).toBeGreaterThan(0);
      expect(Number(failed) + Number(confirmed)).toBe(30);
      expect(others).toMatchObject({ 'lost-orders': 0, 'half-done-orders': 0 });
      // The failures are injected, so the expectation must fail (exit code 1) even on a busy machine. It is undecided
      // (exit code 2) only if the trial tested nothing, for example because a fault was injected far too late.
      expect(exitCode).toBe(trial?.doubts.length === 0 || trial?.idleEstimates !== undefined ? 1 : 2);
      expect(report.case?.story.at(-1)?.answer?.en).toMatch(/^5\d\d /);
      expect(readFileSync(pathOf('report.html'), 'utf8')).toContain(
        'One example: This request did not succeed',
      );
    },
    START_DEADLINE_MS,
  );

  it(
    'shows a double charge, and keeps its shop until the printed command stops it',
    async () => {
      // The shop completes each attempt after the pause, when its client has given up.
      const { exitCode, report } = await run(
        `question: Who pays twice?
shop: { stage: 1 }
load: { rate: 4, duration: 4s, warm-up: 0, clients: 1, scenario: order, timeout: 500ms, retry: { attempts: 2, key: new } }
timeline: [{ at: 0s, for: 3s, pause: primary }]
expect: [{ figure: double-charges, max: 0 }]`,
        '--keep',
      );
      const { queries = [], stop = '', state = '' } = report.keptShop ?? {};
      const shell = (line: string) =>
        execSync(line.replace('npx tristate', `"${process.execPath}" "${cliPath}"`), { encoding: 'utf8' });
      try {
        expect(exitCode).toBe(1);
        const { title, story = [], books = [], orders = [] } = report.case ?? {};
        expect(title?.en).toMatch(/^One purchase was charged twice, for €/);
        const keys = story.flatMap(({ idempotencyKey }) => idempotencyKey ?? []);
        expect(keys).toEqual([keys[0], `${keys[0]}.2`]);
        expect(books.map(({ en }) => en)).toEqual([
          ...orders.map(({ id }) =>
            expect.stringMatching(`${id} \\(key .* is CONFIRMED.* Account: €[\\d.]+ debited. Stock: 1 taken`),
          ),
          ...orders.map(({ id }) => `The messages of order ${id} report: Stock: taken, Money: paid.`),
        ]);
        expect(orders.map(({ events, moments }) => [events[0]?.what.kind, moments[0]?.text])).toEqual(
          keys.map(() => ['began', expect.stringMatching(/^pause postgres/)]),
        );
        const stored = queries.map(shell).join('');
        for (const { id } of orders) {
          expect(stored).toContain(`local  ${id}  committed`);
          expect(stored).toMatch(new RegExp(`${id} \\| (${keys.join('|')}) +\\| CONFIRMED`));
          expect(stored).toMatch(new RegExp(`${id} \\| +\\d+ \\| taken`));
        }
      } finally {
        expect(shell(stop)).toContain('is stopped');
      }
      expect(existsSync(state)).toBe(false);
    },
    2 * START_DEADLINE_MS,
  );

  it(
    'leaves no process and no data after kill -9 during a pause',
    async () => {
      const file = write(`question: What remains?
shop: { stage: 1 }
load: { rate: 5, duration: 60s, warm-up: 0, scenario: hot-sku }
timeline: [{ at: 0s, pause: [primary, order-taker] }]`);
      const child = spawn(process.execPath, [cliPath, 'run', file, '--events'], {
        stdio: ['ignore', 'pipe', 'ignore'],
      });
      let output = '';
      child.stdout.on('data', (chunk) => (output += chunk));
      try {
        await waitUntil(
          'the load',
          90_000,
          () => /"[1-9]\d* of 60 s"/.exec(output) ?? undefined,
          () => output,
        );
        const state = findStateFolder(shopFoldersOf(child.pid)[0] ?? '');
        const record = state && readRunRecord(state);
        const pids = record === undefined ? [] : [record.launcher, ...record.processes].map(({ pid }) => pid);
        expect(pids).toHaveLength(3);
        child.kill('SIGKILL');
        await waitUntil('the end of the shop', 60_000, () => (pids.some(isRunning) ? undefined : true));
        expect(shopFoldersOf(child.pid)).toEqual([]);
      } finally {
        child.kill('SIGKILL');
      }
    },
    2 * START_DEADLINE_MS,
  );
});
