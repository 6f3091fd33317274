import { setTimeout as delay } from 'node:timers/promises';
import { Failure } from '#client/failure.js';
import { ofRelease, type HelmRelease } from './helm-release.js';
import {
  componentOf,
  rolloutState,
  type KubernetesObject,
  type PodState,
  type Workload,
} from './rollout-state.js';
import type { Shell } from './shell.js';

/** Each poll costs kubectl almost half a second of CPU time, which the starting pods need. */
const pollIntervalMs = 4_000;
const timeoutMinutes = 15;
/** After its first problem, a pod has this many restarts and this much time to become ready. */
const maxRestarts = 3;
const maxProblemMs = 120_000;
/** While one workload is replaced, the rest of the shop runs, so a new pod has no reason to crash more often. */
const maxRestartsInTurn = 2;

/** A pod crashes again and again, or cannot be created. */
export class BrokenPod extends Failure {}

/**
 * Waits until each pod is ready in the wanted version, and the removed pods are gone. Returns the pods.
 * @param workload limits the wait to its pods
 */
export function waitForPods(shell: Shell, release: HelmRelease, workload?: Workload): Promise<PodState[]> {
  const selector = workload ? `${ofRelease},app.kubernetes.io/component=${componentOf(workload)}` : ofRelease;
  const list = release.kubectl('get', 'statefulsets,deployments,pods', '--selector', selector);
  const deadlineMs = performance.now() + timeoutMinutes * 60_000;
  const firstProblems = new Map<string, { restarts: number; atMs: number }>();
  const isBroken = ({ uid, state, problem, restarts }: PodState): boolean => {
    if (state !== 'starting' || problem === undefined) return false;
    if (workload && restarts >= maxRestartsInTurn) return true;
    const first = firstProblems.get(uid) ?? { restarts, atMs: performance.now() };
    firstProblems.set(uid, first);
    return restarts - first.restarts >= maxRestarts || performance.now() - first.atMs > maxProblemMs;
  };
  return shell.progress.step(`wait for ${workload ? componentOf(workload) : 'all pods'}`, async (report) => {
    for (;;) {
      // This command returns at the end of the rollout, and does not poll. But it does not notice a broken pod.
      if (workload)
        await shell.tryRead(
          release.kubectl(
            'rollout',
            'status',
            `${workload.kind}/${workload.metadata.name}`,
            '--timeout',
            '10s',
          ),
        );
      const { pods, unfinished } = rolloutState(
        (await shell.readJson<{ items: KubernetesObject[] }>(list)).items,
      );
      if (unfinished.length === 0) return pods;
      report(
        `${pods.filter(({ state }) => state === 'ready').length} of ${pods.length} updated and ready; ${unfinished.join(', ')}`,
      );
      const broken = pods.find(isBroken);
      if (broken !== undefined) throw await explain(shell, release, broken);
      if (performance.now() > deadlineMs)
        throw new Failure(
          `Not ready after ${timeoutMinutes} minutes: ${unfinished.join(', ')}. See \`${release.kubectl('get', 'pods').join(' ')}\`, and "Troubleshooting" in docs/kubernetes.md.`,
        );
      const stuck = pods.filter(({ state }) => state === 'stuck').map(({ name }) => name);
      if (stuck.length > 0)
        await shell.run(
          'replace former pods that cannot start',
          release.kubectl('delete', 'pod', ...stuck, '--wait=false', '--ignore-not-found'),
        );
      await delay(workload ? pollIntervalMs / 4 : pollIntervalMs);
    }
  });
}

async function explain(shell: Shell, release: HelmRelease, pod: PodState): Promise<Failure> {
  const log = await shell.tryRead(release.kubectl('logs', pod.name, '--all-containers', '--tail', '20'));
  const [, service] = /^(.*)-canary$/.exec(pod.component) ?? [];
  const cure = pod.problem?.includes('Image')
    ? `Its node cannot pull ${pod.images}. Correct the name, or see "Behind a mirror" and "Behind a proxy" in docs/kubernetes.md.`
    : `Correct the code or the values, and deploy again${service ? `, or use --rollback ${service}` : ''}.`;
  const details = [pod.message, log?.trimEnd()].filter(Boolean);
  return new BrokenPod([`The pod ${pod.name} does not start: ${pod.problem}.`, ...details, cure].join('\n'));
}
