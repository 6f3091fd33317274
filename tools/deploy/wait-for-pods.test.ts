// The states of the pods are imitated, and time is virtual.
import { expect, it } from '@jest/globals';
import { pullOf } from './image-pulls.js';
import { PodPatience } from './pod-patience.js';
import { HelmRelease } from './helm-release.js';
import { waitForPods } from './wait-for-pods.js';

/** Returns the minute in which the deploy gives up on a pod that never starts. */
function minuteOfEnd(problem, pullMinutes) {
  const patience = new PodPatience(0, false);
  for (let nowMs = 0; ; nowMs += 4_000) {
    if (nowMs < pullMinutes * 60_000) patience.notePull(nowMs);
    const restarts = problem === 'CrashLoopBackOff' ? Math.floor(nowMs / 200_000) : 0;
    if (
      patience.isBroken({ uid: 'a', state: 'starting', problem, restarts }, nowMs, {
        isRunning: false,
        failures: 0,
      }) ||
      patience.isOver(nowMs)
    )
      return Math.round(nowMs / 60_000);
  }
}

it.each([
  ['CrashLoopBackOff', 0, 2],
  ['CrashLoopBackOff', 25, 32],
  ['InvalidImageName', 25, 2],
  [undefined, 0, 15],
  [undefined, 25, 40],
  [undefined, Infinity, 75],
])(
  'a pod with the problem %s, beside a pull of %d minutes, has %d minutes',
  (problem, pullMinutes, minutes) => {
    expect(minuteOfEnd(problem, pullMinutes)).toBe(minutes);
  },
);

it.each([
  [1, 1, false],
  [2, 1, false],
  [4, 3, false],
  [4, 4, true],
])('after %d pulls, of which %d have failed, a pod is given up: %s', (pulls, failures, isBroken) => {
  const pod = { uid: 'a', state: 'starting', problem: 'ImagePullBackOff', restarts: 0 };
  const events = [
    { reason: 'Pulling', message: 'Pulling image "postgres:18"', count: pulls },
    { reason: 'Failed', message: 'Failed to pull image "postgres:18": 503', count: failures },
    { reason: 'Failed', message: 'Error: ImagePullBackOff', count: 9 },
  ].map((event) => ({ ...event, involvedObject: { uid: 'a' } }));
  const pull = pullOf(pod, events);
  const patience = new PodPatience(0, false);
  expect(pull.isRunning).toBe(pulls > failures);
  expect([0, 600_000].map((nowMs) => patience.isBroken(pod, nowMs, pull))).toEqual([isBroken, isBroken]);
});

it('gives up on an image five minutes after Kubernetes has stopped reporting its pulls', () => {
  const pod = { uid: 'a', state: 'starting', problem: 'ImagePullBackOff', restarts: 0 };
  const events = [
    { reason: 'Pulling', message: 'Pulling image "nginx:0"', count: 3 },
    { reason: 'Failed', message: 'Failed to pull image "nginx:0": not found', count: 3 },
    { reason: 'Failed', message: 'Error: ImagePullBackOff', count: 19 },
  ].map((event) => ({ ...event, involvedObject: { uid: 'a' } }));
  const patience = new PodPatience(0, false);
  const verdicts = [0, 300_000, 304_000].map((nowMs) => patience.isBroken(pod, nowMs, pullOf(pod, events)));
  expect(verdicts).toEqual([false, false, true]);
});

it.each([
  [
    'a pull with its image',
    [{ involvedObject: { uid: 'a' }, reason: 'Pulling' }],
    'pulling postgres:18; 0 of 1',
  ],
  [
    'no pull for a pod that waits for something else',
    [{ involvedObject: { uid: 'other' }, reason: 'Pulling' }],
    '0 of 1',
  ],
])('names %s', async (_, events, beginning) => {
  const labels = { 'app.kubernetes.io/component': 'postgres' };
  const spec = { containers: [{ image: 'postgres:18' }] };
  const items = [
    { kind: 'StatefulSet', metadata: { labels }, spec: { replicas: 1, template: { spec } }, status: {} },
    {
      kind: 'Pod',
      metadata: { uid: 'a', labels, ownerReferences: [{ kind: 'StatefulSet' }] },
      spec,
      status: {
        phase: 'Pending',
        containerStatuses: [{ restartCount: 0, state: { waiting: { reason: 'ContainerCreating' } } }],
      },
    },
  ];
  const stopAtReport = (text) => {
    throw new Error(text);
  };
  const shell = {
    readJson: async (words) => ({ items: words.includes('events') ? events : items }),
    progress: { step: (_title, work) => work(stopAtReport) },
  };
  await expect(waitForPods(shell, new HelmRelease(shell, 'kind'))).rejects.toThrow(
    new RegExp(`^${beginning}`),
  );
});
