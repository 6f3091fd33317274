import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { chartFolder, root } from '../../system/chart/tools.js';
import { checkExperiment } from '../containers/experiment-checks.js';
import { checkClientAddresses, checkTraffic, sendReads } from '../containers/load-checks.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import { helm, kubectl, namespace, pollLater, tristate } from './commands.js';
import { startWatch, watchDuring } from './watch-during.js';

/** Shorter than the interrupted load, so that its own end does not pass the check. */
const removalDeadlineMs = 120_000;
/**
 * The share of requests that may fail during a rollout. It allows for timeouts while the machine is busy starting the
 * new pods.
 */
const maxFailedInRollout = 0.02;

/** Checks of load tests, background visitors and the cache lab on the installed release. */
export const loadChecks: [name: string, check: () => Promise<string | void>][] = [
  ['load: ip-hash sees the clients behind the tunnel', () => checkClientAddresses(tristate)],
  ['load: the pods of a Job send it, and are removed', sendFromPods],
  ['load: its Job is removed after Ctrl-C', () => interrupt('SIGINT')],
  ['load: its Job is removed after kill -9', () => interrupt('SIGKILL')],
  ['load: watch removes its Job after Ctrl-C', interruptWatch],
  ['load: watch outlasts its own pod and those of nginx', replaceWatchPods],
  ['load: an experiment sends it from pods', () => checkExperiment(tristate, 'pods: 2')],
  ['load: the cache lab pauses and kills Redis', breakRedis],
  ['load: background visitors order', enableTraffic],
];

function listLoadObjects(): Promise<string> {
  return kubectl('get', 'jobs,pods', '--selector', 'app.kubernetes.io/component=load', '--output', 'name');
}

async function sendFromPods(): Promise<void> {
  await sendReads(tristate, '--in-cluster', '--pods', '2');
  assert.equal(await listLoadObjects(), '');
}

async function interrupt(signal: NodeJS.Signals): Promise<void> {
  const load = [
    'load',
    '--pods',
    '2',
    '--scenario',
    'hot-sku',
    '--rate',
    '10',
    '--duration',
    '10m',
    '--events',
  ];
  const args = ['bootstrap/cli.mjs', '--kube', `${namespace}/shop`, ...load];
  const command = spawn(process.execPath, args, { cwd: root, stdio: ['ignore', 'pipe', 'inherit'] });
  const ended = once(command, 'exit');
  try {
    for await (const line of createInterface({ input: command.stdout })) if (line.includes('"second"')) break;
    assert.match(await listLoadObjects(), /job/);
  } finally {
    command.kill(signal);
    await ended;
  }
  if (signal === 'SIGINT') assert.equal(await listLoadObjects(), '');
  await waitUntil('the removal of the Job', removalDeadlineMs, async () =>
    (await listLoadObjects()) === '' ? true : pollLater(),
  );
}

async function interruptWatch(): Promise<void> {
  const { child, ended } = await startWatch();
  try {
    assert.match(await listLoadObjects(), /job/);
  } finally {
    child.kill('SIGINT');
    await ended;
  }
  assert.equal(child.exitCode, 130);
  assert.equal(await listLoadObjects(), '');
}

/**
 * Replaces the two kinds of pods on which `run watch` depends: the nginx pod to which `--kube` forwards a port, and the
 * pod that sends the load. `run watch` must not report either interruption as a failure of the shop.
 */
async function replaceWatchPods(): Promise<string> {
  const summary = await watchDuring(async () => {
    await kubectl('delete', 'pod', '--selector', 'app.kubernetes.io/component=load');
    await kubectl('rollout', 'restart', 'deployment/shop-tristate-front-door');
    await kubectl('rollout', 'status', 'deployment/shop-tristate-front-door', '--timeout', '5m');
  }, maxFailedInRollout);
  assert.equal(await listLoadObjects(), '');
  return summary;
}

async function breakRedis(): Promise<void> {
  const findPod = (): Promise<string> =>
    kubectl('get', 'pods', '--selector', 'app.kubernetes.io/component=redis', '--output', 'name');
  const before = await findPod();
  assert.match(await tristate('lab', 'cache', '--attack', 'redis-down', '--rate', '100'), /protection on/);
  assert.notEqual(await findPod(), before);
}

async function enableTraffic(): Promise<string> {
  await helm('upgrade', 'shop', chartFolder, '--reuse-values', '--set', 'traffic.enabled=true', '--wait');
  try {
    return await checkTraffic(() =>
      pollLater().then(() => kubectl('logs', 'deployment/shop-tristate-traffic')),
    );
  } finally {
    await helm('rollback', 'shop', '--wait');
  }
}
