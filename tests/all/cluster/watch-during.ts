import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import type { ExperimentReport } from '#contract/console/experiment.js';
import { root } from '../../system/chart/tools.js';
import { namespace } from './commands.js';

/**
 * Share of the requests that may fail. Reads have no excuse, but orders wait for a new primary, for about two
 * seconds after a planned stop, and for up to five seconds after a crash.
 */
export const maxFailed = { planned: 0.1, crash: 0.25 };

/** The search counts a check with these words as skipped, and not as passed. */
export const skippedOnBusyMachine =
  'the limit of failed requests is skipped, because the machine was too busy';

/** Starts `tristate run watch` with a command that lasts until its input is closed. Resolves once that command runs. */
export async function startWatch(inNamespace = namespace, ...options: string[]) {
  const command = ['sh', '-c', 'echo running; cat'];
  const args = [
    'bootstrap/cli.mjs',
    '--kube',
    `${inNamespace}/shop`,
    'run',
    'watch',
    '--json',
    ...options,
    '--',
    ...command,
  ];
  const child = spawn(process.execPath, args, { cwd: root });
  const output = text(child.stdout);
  const ended = once(child, 'close');
  const errorLines: string[] = [];
  const running = new Promise((resolve) =>
    createInterface({ input: child.stderr }).on('line', (line) =>
      line === 'running' ? resolve(true) : errorLines.push(line),
    ),
  );
  if ((await Promise.race([running, ended])) !== true)
    assert.fail(
      `The command never ran (exit code ${child.exitCode}): ${await output}${errorLines.join('\n')}`,
    );
  return { child, output, ended };
}

/**
 * Does `work` under the load of `tristate run watch`, whose customers do not retry.
 *
 * @param maxFailedShare the share of requests, from 0 to 1, that may fail. `watch` leaves this limit undecided if a
 * machine without spare CPU time can explain the excess.
 * @param outagesSeconds gets the longest time without a confirmed order appended, also if the run then fails
 * @returns a summary with that time, and the numbers of failed requests and confirmed orders
 * @throws Error if a larger share fails, if an order is lost, rejected or left pending, or if an invariant is broken
 */
export async function watchDuring(
  work: () => Promise<unknown>,
  maxFailedShare: number,
  outagesSeconds: number[] = [],
  inNamespace = namespace,
): Promise<string> {
  const { child, output, ended } = await startWatch(inNamespace, '--max-failed', `${100 * maxFailedShare}%`);
  try {
    await work();
  } finally {
    child.stdin.end();
    await ended;
  }
  const report = JSON.parse(await output) as ExperimentReport & { error?: string };
  const trial = report.variants?.[0]?.trials[0];
  assert.ok(trial !== undefined, report.error);
  const { figures, failures = {}, course } = trial;
  const outageSeconds = Number(figures['outage (order)'] ?? Number.NaN) / 1_000;
  outagesSeconds.push(outageSeconds);
  const summary = `${figures['failed-requests']} of ${figures['requests']} requests failed, longest time without an order ${outageSeconds.toFixed(1)} s`;
  const unmet = report.expectations.filter(({ verdict }) => verdict !== 'holds');
  const isTooBusy =
    unmet.length > 0 &&
    unmet.every(({ text, verdict }) => text.startsWith('failure-rate') && verdict === 'undecided');
  assert.equal(
    child.exitCode,
    isTooBusy ? 2 : 0,
    `${summary}: ${JSON.stringify([unmet, failures, trial.doubts])}`,
  );
  assert.equal(figures['half-done-orders'], 0);
  assert.ok(Number(figures['confirmed-orders']) > 0);
  const gaps = course.marks.filter(({ verb }) => verb === 'no-load');
  assert.deepEqual(gaps, [], `${summary}, but the load must outlast the eviction of its pod`);
  const unexpected = Object.keys(failures).filter((reason) => /^(4\d\d|500)/.test(reason));
  assert.deepEqual(
    unexpected,
    [],
    `${summary}, with rejections or internal errors: ${unexpected.join(', ')}`,
  );
  const kept = `${summary}, none of ${figures['confirmed-orders']} confirmed orders is lost`;
  return isTooBusy ? `${kept}; ${skippedOnBusyMachine}` : kept;
}
