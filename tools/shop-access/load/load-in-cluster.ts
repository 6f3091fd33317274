import { Failure } from '#client/failure.js';
import { explainKubectlError } from '#kube/kubectl-errors.js';
import { LoadJob } from '#kube/load-job.js';
import type { Release } from '#kube/release.js';
import type { LoadPlan } from '#load/load-plan.js';
import type { LoadResult } from '#load/load-result.js';
import { requireTarget } from '#load/load-target.js';
import { PodSender, senderCommand } from '#load/pod/pod-sender.js';
import { maxRequestMs } from '#load/retry-policy.js';
import { runWorkers, type runLoad, type RunOptions } from '#load/run-load.js';
import type { StartWorker } from '#load/start-worker.js';
import { invariant } from '#protocols/assert.js';
import type { Cleanup } from '../cleanup.js';

export const maxPods = 32;
/** Time for the plan to reach each pod, and for the start of its worker. */
const startMs = 2_000;

/**
 * Returns a function like `runLoad()`, whose workers are the pods of a Job. They send to the Service of the release,
 * whatever target the plan names. The Job is removed at the end of each load, and by `cleanup` after Ctrl-C.
 */
export function loadInCluster(
  release: Pick<Release, 'address'>,
  pods: number,
  cleanup: Cleanup,
): typeof runLoad {
  if (!Number.isInteger(pods) || pods < 1 || pods > maxPods)
    throw new Failure(`A load in the cluster needs 1 to ${maxPods} pods.`);
  const explain = (errors: string): string => explainKubectlError(errors, release.address.split('/')[0]);
  return async (asked: LoadPlan, options?: RunOptions): Promise<LoadResult> => {
    const signal = options?.signal;
    const job = await LoadJob.describe(release.address);
    const senders: PodSender[] = [];
    const closeSenders = (): void => senders.forEach((sender) => sender.close());
    let removal: Promise<void> | undefined;
    const remove = (): Promise<void> => {
      closeSenders();
      return (removal ??= job.remove());
    };
    cleanup.defer(remove);
    signal?.addEventListener('abort', closeSenders);
    try {
      await cleanup.change(() =>
        job.create(pods, asked.warmUpMs + asked.durationMs + maxRequestMs(asked.timeoutMs, asked.retry)),
      );
      for (const pod of await job.waitForPods(pods, signal))
        senders.push(new PodSender(pod, job.exec(pod, senderCommand), options?.onEviction, explain));
      await Promise.all(senders.map((sender) => sender.prepare(job.shopUrl)));
      const start: StartWorker = (plan, onMessage) => {
        const sender = senders[plan.worker];
        invariant(sender !== undefined, 'each worker has a pod');
        return sender.start(plan, onMessage);
      };
      return await runWorkers(planForPods(asked, job.shopUrl, pods), { start, startMs }, options ?? {});
    } catch (error) {
      signal?.throwIfAborted();
      throw error;
    } finally {
      signal?.removeEventListener('abort', closeSenders);
      // The cleanup reports a failed removal, which must not cost the result.
      await remove().catch(() => undefined);
    }
  };
}

function planForPods(asked: LoadPlan, shopUrl: string, pods: number): LoadPlan {
  // These describe the way from this machine to the shop.
  const { otherPorts: _ports, isTrustedProxy: _trust, tls: _tls, ...plan } = asked;
  const { host, port } = requireTarget(shopUrl, true);
  return { ...plan, host, hostName: host, port, sharesAddress: true, workers: pods, pods };
}
