import { setTimeout as delay } from 'node:timers/promises';
import { Failure } from '#client/failure.js';
import { ofRelease, type HelmRelease } from './helm-release.js';
import { rolloutState, type KubernetesObject, type PodState } from './rollout-state.js';
import type { Shell } from './shell.js';

/** Each poll costs kubectl almost half a second of CPU time, which the starting pods need. */
const pollIntervalMs = 4_000;
const timeoutMinutes = 15;
/** After its first problem, a pod has this many restarts and this much time to become ready. */
const maxRestarts = 3;
const maxProblemMs = 120_000;

/** Waits until each pod is ready in the wanted version, and the removed pods are gone. Returns the pods. */
export function waitForPods(shell: Shell, release: HelmRelease): Promise<PodState[]> {
  const list = release.kubectl('get', 'statefulsets,deployments,pods', '--selector', ofRelease);
  const deadlineMs = performance.now() + timeoutMinutes * 60_000;
  const firstProblems = new Map<string, { restarts: number; atMs: number }>();
  const isBroken = ({ uid, state, problem, restarts }: PodState): boolean => {
    if (state !== 'starting' || problem === undefined) return false;
    const first = firstProblems.get(uid) ?? { restarts, atMs: performance.now() };
    firstProblems.set(uid, first);
    return restarts - first.restarts >= maxRestarts || performance.now() - first.atMs > maxProblemMs;
  };
  return shell.progress.step('wait for the pods', async (report) => {
    for (;;) {
      const { pods, unfinished } = rolloutState(
        (await shell.readJson<{ items: KubernetesObject[] }>(list)).items,
      );
      if (unfinished.length === 0) return pods;
      report(
        `${pods.filter(({ state }) => state === 'ready').length} of ${pods.length} ready; ${unfinished.join(', ')}`,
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
          'replace unready pods of the former version',
          release.kubectl('delete', 'pod', ...stuck, '--wait=false', '--ignore-not-found'),
        );
      await delay(pollIntervalMs);
    }
  });
}

async function explain(shell: Shell, release: HelmRelease, pod: PodState): Promise<Failure> {
  const log = await shell.tryRead(release.kubectl('logs', pod.name, '--all-containers', '--tail', '20'));
  const [, service] = /^(.*)-canary$/.exec(pod.component) ?? [];
  const cure = pod.problem?.includes('Image')
    ? `Its node cannot pull ${pod.images}. Correct the name, or set TRISTATE_MIRROR, and deploy again.`
    : `Correct the code or the values, and deploy again${service ? `, or use --rollback ${service}` : ''}.`;
  return new Failure(`The pod ${pod.name} does not start: ${pod.problem}.\n${log ?? ''}${cure}`);
}
