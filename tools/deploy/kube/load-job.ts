import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { z } from 'zod';
import { Failure } from '#client/failure.js';
import { waitFor } from '#client/wait-for.js';
import { Kubectl } from './kubectl.js';

const configMapsSchema = z.object({
  items: z.array(
    z.object({
      metadata: z.object({ name: z.string() }),
      data: z.object({ url: z.string(), 'pod.json': z.string() }),
    }),
  ),
});
const templateSchema = z.looseObject({
  metadata: z.looseObject({ labels: z.record(z.string(), z.string()) }),
  spec: z.looseObject({}),
});
const reasonSchema = z.object({ reason: z.string().optional(), message: z.string().optional() });
const podSchema = z.object({
  metadata: z.object({ name: z.string() }),
  status: z.object({
    phase: z.string().optional(),
    conditions: z.array(reasonSchema).default([]),
    containerStatuses: z
      .array(z.object({ state: z.object({ waiting: reasonSchema.optional() }) }))
      .default([]),
  }),
});
const podsSchema = z.object({ items: z.array(podSchema) });

type Pod = z.infer<typeof podSchema>;

const startTimeoutMs = 120_000;
/** Each poll starts kubectl, which competes with the pods of a local cluster for the CPU. */
const pollMs = 1_500;
/** For the connections to the pods, and for the last results. */
const marginMs = 120_000;
const deleteTimeoutMs = 60_000;
/** After this time Kubernetes removes an ended Job that its command has left behind. */
const keepEndedSeconds = 10;

/** The Job of one load test, with pods as the chart of the release describes them. */
export class LoadJob {
  private constructor(
    private readonly kubectl: Kubectl,
    readonly name: string,
    /** Address of the shop inside the cluster. */
    readonly shopUrl: string,
    private readonly template: z.infer<typeof templateSchema>,
  ) {}

  /** Creates nothing yet. @param address NAMESPACE/RELEASE @throws Failure if the chart of the release is too old */
  static async describe(address: string): Promise<LoadJob> {
    const [namespace, release] = address.split('/');
    const kubectl = new Kubectl(namespace);
    const selector = `app.kubernetes.io/instance=${release},app.kubernetes.io/component=load`;
    const [found] = (await kubectl.read(configMapsSchema, 'configmaps', '--selector', selector)).items;
    if (found === undefined)
      throw new Failure(`The chart of ${address} cannot run load in the cluster. Upgrade the release.`);
    const name = `${found.metadata.name}-${randomBytes(4).toString('hex')}`;
    const template = templateSchema.parse(JSON.parse(found.data['pod.json']));
    return new LoadJob(kubectl, name, found.data.url, template);
  }

  /** @param loadMs longest duration of the load; Kubernetes ends the pods some minutes after it */
  async create(pods: number, loadMs: number): Promise<void> {
    const { metadata, spec } = this.template;
    const job = {
      apiVersion: 'batch/v1',
      kind: 'Job',
      metadata: { name: this.name, labels: metadata.labels },
      spec: {
        completions: pods,
        parallelism: pods,
        // A replacement would not know the requests of its predecessor.
        backoffLimit: 0,
        activeDeadlineSeconds: Math.ceil((startTimeoutMs + loadMs + marginMs) / 1_000),
        ttlSecondsAfterFinished: keepEndedSeconds,
        template: { metadata, spec: { ...spec, restartPolicy: 'Never' } },
      },
    };
    await this.kubectl.run(['create', '--filename', '-'], undefined, JSON.stringify(job));
  }

  /** @returns the names of the pods, once all of them run @throws Failure with the reason of a pod that does not */
  async waitForPods(count: number, signal?: AbortSignal): Promise<string[]> {
    let pods: Pod[] = [];
    const running = (): Pod[] => pods.filter(({ status }) => status.phase === 'Running');
    const isDecided = async (): Promise<boolean> => {
      signal?.throwIfAborted();
      pods = (await this.kubectl.read(podsSchema, 'pods', '--selector', `job-name=${this.name}`)).items;
      return running().length >= count || pods.some(({ status }) => status.phase === 'Failed');
    };
    await waitFor(isDecided, { timeoutMs: startTimeoutMs, intervalMs: pollMs });
    if (running().length >= count) return running().map(({ metadata }) => metadata.name);
    throw new Failure(
      `Only ${running().length} of ${count} pods of the load have started. ${whyNotRunning(pods)}`,
    );
  }

  /** Starts a command in a pod, with its input and output. */
  exec(pod: string, command: readonly string[]): ChildProcessWithoutNullStreams {
    return spawn('kubectl', this.kubectl.arguments(['exec', '--stdin', pod, '--', ...command]));
  }

  /** Returns when its pods are gone too. A Job that does not exist is no error. */
  async remove(): Promise<void> {
    const options = ['--ignore-not-found', '--cascade=foreground'];
    await this.kubectl.run(['delete', 'job', this.name, ...options], deleteTimeoutMs);
  }
}

function whyNotRunning(pods: readonly Pod[]): string {
  const pod = pods.find(({ status }) => status.phase !== 'Running');
  if (pod === undefined) return 'The cluster has not created the others: see `kubectl get events`.';
  const { phase, conditions, containerStatuses } = pod.status;
  if (phase === 'Failed')
    return `${pod.metadata.name} has failed. Check that the image of the release is as new as its chart.`;
  const reasons = [...containerStatuses.map(({ state }) => state.waiting), ...conditions];
  const { reason = phase, message = '' } = reasons.find((one) => one?.reason !== undefined) ?? {};
  return `${pod.metadata.name}: ${reason} ${message}`.trim();
}
