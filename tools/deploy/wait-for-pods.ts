import { setTimeout as delay } from 'node:timers/promises';
import { Failure } from '#client/failure.js';
import { refuseEmptiedCluster } from './emptied-cluster.js';
import { ofRelease, type HelmRelease } from './helm-release.js';
import { isPullProblem, mayPull, pullOf, type PodEvent } from './image-pulls.js';
import { PodPatience, timeoutMinutes } from './pod-patience.js';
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
/** The search for emptied servers calls kubectl once for each server, so it runs only in each n-th poll. */
const pollsPerSearch = 5;

/** A pod crashes again and again, or cannot be created. */
export class BrokenPod extends Failure {}

/**
 * Waits until each pod is ready in the wanted version, and the removed pods are gone. Returns the pods.
 * @param workload limits the wait to its pods
 */
export function waitForPods(shell: Shell, release: HelmRelease, workload?: Workload): Promise<PodState[]> {
  const selector = workload ? `${ofRelease},app.kubernetes.io/component=${componentOf(workload)}` : ofRelease;
  const list = release.kubectl('get', 'statefulsets,deployments,pods', '--selector', selector);
  const patience = new PodPatience(performance.now(), workload !== undefined);
  return shell.progress.step(`wait for ${workload ? componentOf(workload) : 'all pods'}`, async (report) => {
    for (let poll = 1; ; poll += 1) {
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
      const events = pods.some(mayPull)
        ? (await shell.readJson<{ items: PodEvent[] }>(release.kubectl('get', 'events'))).items
        : [];
      const pulled = listPulledImages(pods, events);
      const nowMs = performance.now();
      if (pulled.length > 0 || pods.some(({ problem }) => isPullProblem(problem))) patience.notePull(nowMs);
      const pulls = pulled.length > 0 ? `pulling ${pulled.join(', ')}; ` : '';
      report(
        `${pulls}${pods.filter(({ state }) => state === 'ready').length} of ${pods.length} updated and ready; ${unfinished.join(', ')}`,
      );
      const broken = pods.find((pod) => patience.isBroken(pod, nowMs, pullOf(pod, events)));
      // Services crash without their database, so the emptied servers are the cause to name.
      if (broken !== undefined || poll % pollsPerSearch === 0)
        await refuseEmptiedCluster(shell, release, pods);
      if (broken !== undefined) throw await explain(shell, release, broken);
      if (patience.isOver(nowMs))
        throw new Failure(
          `Not ready after ${timeoutMinutes} minutes: ${pulls}${unfinished.join(', ')}. See \`${release.kubectl('get', 'pods').join(' ')}\`, and docs/guide/troubleshooting.md.`,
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

/** Returns the images that nodes are pulling. */
function listPulledImages(pods: readonly PodState[], events: readonly PodEvent[]): string[] {
  const pulling = pods.filter((pod) => pullOf(pod, events).isRunning);
  // The image of the working tree is loaded into the nodes.
  return [...new Set(pulling.flatMap(({ images }) => images.split(' ')))].filter(
    (image) => !image.includes(':tree-'),
  );
}

async function explain(shell: Shell, release: HelmRelease, pod: PodState): Promise<Failure> {
  const log = await shell.tryRead(release.kubectl('logs', pod.name, '--all-containers', '--tail', '20'));
  const [, service] = /^(.*)-canary$/.exec(pod.component) ?? [];
  const cure = pod.problem?.includes('Image')
    ? `Its node cannot pull ${pod.images}. Correct the name, or see docs/guide/mirrors.md.`
    : `Correct the code or the values, and deploy again${service ? `, or use --rollback ${service}` : ''}.`;
  const details = [pod.message, log?.trimEnd()].filter(Boolean);
  return new BrokenPod([`The pod ${pod.name} does not start: ${pod.problem}.`, ...details, cure].join('\n'));
}
