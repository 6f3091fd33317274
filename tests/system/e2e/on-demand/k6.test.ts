import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { engineFolder } from '../../../all/containers/engine.js';
import { works } from '../../../all/containers/run.js';
import { repository, useShop } from '../shop.js';

const installMs = 600_000;
const runMs = 240_000;
const thresholdsCrossed = 99;
const folder = path.join(engineFolder, 'k6');
const shop = useShop(4);

beforeAll(() => {
  process.env['PATH'] = `${process.env['PATH']}:${folder}/bin`;
  if (spawnSync('k6', ['version'], { env: process.env }).status === 0) return;
  const options = ['--yes', '--quiet', '--prefix', folder, '--channel', 'conda-forge'];
  if (!works('micromamba', ['create', ...options, 'k6'], {}, installMs) || !existsSync(`${folder}/bin/k6`))
    throw new Error('This test needs k6, or micromamba to install it.');
}, installMs);

function runK6(maxP99Ms: number, file = 'examples/k6/shop.js', ...moreOptions: string[]) {
  const summary = path.join(shop().stateFolder, 'k6-summary.json');
  const variables = [`URL=${shop().url}`, 'RATE=10', 'DURATION=3s', 'CUSTOMERS=2', `P99_MS=${maxP99Ms}`];
  const options = ['--quiet', '--no-usage-report', '--address=127.0.0.1:0', `--summary-export=${summary}`];
  const script = path.join(repository, file);
  const { status, stderr } = spawnSync(
    'k6',
    ['run', ...options, ...moreOptions, ...variables.flatMap((one) => ['-e', one]), script],
    {
      encoding: 'utf8',
      env: process.env,
      timeout: runMs,
    },
  );
  expect(stderr).not.toMatch(/script exception|GoError/);
  return { status, metrics: JSON.parse(readFileSync(summary, 'utf8')).metrics };
}

test(
  'k6 counts the orders that the shop has, and keeps its thresholds',
  () => {
    const { status, metrics } = runK6(60_000);
    expect(metrics.orders_confirmed.count).toBeGreaterThan(0);
    expect(metrics.orders_in_shop.count).toBe(metrics.orders_confirmed.count);
    expect(metrics.checks.fails).toBe(0);
    // A busy machine makes k6 leave visits out.
    expect(status).toBe(metrics.dropped_iterations.count === 0 ? 0 : thresholdsCrossed);
  },
  runMs,
);

test(
  'k6 logs in again when a token is old, and loses no order',
  () => {
    const { metrics } = runK6(60_000, 'examples/k6/shop.js', '--env=RENEW_S=0.000001');
    const orders = metrics.orders_confirmed.count;
    expect(orders).toBeGreaterThan(0);
    expect(metrics.orders_in_shop.count).toBe(orders);
    // Each of the two customers also logs in before and after the load.
    expect(metrics.logins.count).toBeGreaterThan(4);
  },
  runMs,
);

test(
  'k6 fails a threshold that the shop cannot keep',
  () => {
    const { status, metrics } = runK6(0);
    expect([status, metrics['http_req_duration{scenario:visitors}'].thresholds]).toEqual([
      thresholdsCrossed,
      { 'p(99)<0': true },
    ]);
  },
  runMs,
);

test(
  'k6 reports the share of one instance',
  () => {
    const { metrics } = runK6(0, 'examples/k6/served-by.js', '--iterations=20', '--env=INSTANCE=monolith-1');
    expect(metrics.served_by_instance.passes).toBeGreaterThan(0);
    expect(metrics.served_by_instance.fails).toBeGreaterThan(0);
  },
  runMs,
);
