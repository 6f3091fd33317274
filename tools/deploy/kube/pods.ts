import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import { Failure } from '#client/failure.js';
import { waitFor } from '#client/wait-for.js';
import type { NodeKind } from '#contract/console/live.js';
import { selfReplySchema, type SelfAction, type SelfReply } from '#contract/console/pulse.js';
import { clusterOfMember, sharedCluster } from '#contract/database/cluster-names.js';
import { serviceNames } from '#contract/service-names.js';
import type { Kubectl } from './kubectl.js';
import { pauseScript } from './pause-script.js';

const podsSchema = z.object({
  items: z.array(
    z.object({
      metadata: z.object({
        name: z.string(),
        uid: z.string(),
        labels: z.record(z.string(), z.string()),
        deletionTimestamp: z.string().optional(),
      }),
      status: z.object({
        conditions: z.array(z.object({ type: z.string(), status: z.string() })).default([]),
      }),
    }),
  ),
});

type Pod = z.infer<typeof podsSchema>['items'][number];

export interface PodProcess {
  /** As on one machine: without a number if it is the only one of its service. */
  readonly name: string;
  readonly kind: NodeKind | 'console';
  /** For a server its kind. */
  readonly service: string;
  readonly canPause: boolean;
}

const component = 'app.kubernetes.io/component';
/** Returns a pod's component label without the suffix `-canary`, so that a canary counts as part of its service. */
const serviceOf = ({ metadata }: Pod): string => (metadata.labels[component] ?? '').replace(/-canary$/, '');
/** Processes whose pods have another name. */
const components: Readonly<Record<string, string>> = { nginx: 'front-door' };
const kinds: Readonly<Record<string, PodProcess['kind']>> = {
  ...Object.fromEntries(serviceNames.map((service) => [service, 'service'])),
  'front-door': 'nginx',
  postgres: 'postgres',
  redis: 'redis',
  store: 'store',
  console: 'console',
};
/** The others are the first process of their container, which no signal pauses. A service pauses itself. */
const pausable: readonly PodProcess['kind'][] = ['service', 'postgres', 'nginx'];
const deleteTimeoutMs = 90_000;
const readyTimeoutMs = 300_000;
const pollMs = 250;
/** A watch that begins just after a pod's deletion sees its successor of the same name, and lasts this long. */
const maxWatchSeconds = 15;

/** Calls a service in its own pod, with the admin token if the pod has it, and otherwise with the service's key. */
const callSelf = `
const { existsSync, readFileSync } = require('node:fs');
const [path, body] = process.argv.slice(1);
const file = ['admin-token', 'service-key'].map((name) => '/run/tristate/secrets/' + name).find(existsSync);
const authorization = 'Bearer ' + readFileSync(file, 'utf8').trim();
const post = body && { method: 'POST', body, headers: { authorization, 'content-type': 'application/json' } };
fetch('http://127.0.0.1:8080' + path, post || {}).then(async (response) => {
  process.stdout.write(await response.text());
  process.exitCode = response.ok ? 0 : 1;
});`;

/** The pods of a release, by the names of their processes. */
export class Pods {
  constructor(
    private readonly kubectl: Kubectl,
    private readonly release: string,
    /** Beginning of the names of all pods. */
    private readonly fullname: string,
  ) {}

  async listProcesses(): Promise<PodProcess[]> {
    const pods = await this.listAll();
    return pods.flatMap((pod) => this.describe(pod, pods) ?? []);
  }

  /** The name under which `listProcesses` has a process. */
  async nameOf(process: string): Promise<string> {
    const pods = await this.listAll();
    return this.describe(await this.find(process), pods)?.name ?? process;
  }

  /** Deletes the pod at once, as if its node were lost. Its controller creates another one. */
  async kill(process: string): Promise<void> {
    const { metadata } = await this.find(process);
    await this.kubectl.run([
      'delete',
      'pod',
      metadata.name,
      '--grace-period',
      '0',
      '--force',
      '--wait=false',
    ]);
  }

  /** Makes the process of a service act on itself. */
  async act(process: string, action: SelfAction): Promise<SelfReply> {
    const { name } = (await this.find(process)).metadata;
    const reply = await this.kubectl.run([
      'exec',
      name,
      '--',
      'node',
      '--eval',
      callSelf,
      '/self',
      JSON.stringify(action),
    ]);
    return selfReplySchema.parse(JSON.parse(reply));
  }

  /** Stops PostgreSQL or nginx without closing its connections. @returns the function that continues it earlier */
  async pauseServer(process: string, forMs: number): Promise<() => Promise<void>> {
    const { name } = (await this.find(process)).metadata;
    const script = ['exec', name, '--', 'sh', '-c', pauseScript, 'pause', randomUUID()];
    await this.kubectl.run([...script, String(forMs / 1_000)]);
    return async () => {
      await this.kubectl.run(script);
    };
  }

  /** Makes Redis hold back all commands, also one that would end the pause. No signal pauses it in its container. */
  async pauseRedis(forMs: number): Promise<void> {
    const { name } = (await this.find('redis')).metadata;
    await this.kubectl.run(['exec', name, '--', 'redis-cli', 'client', 'pause', String(forMs), 'all']);
  }

  /** Deletes the pod with its usual time to end. @returns the wait until its successor is ready */
  async restart(process: string): Promise<() => Promise<{ stoppedMs: number; readyMs: number }>> {
    const before = await this.list();
    const { metadata } = await this.find(process, before);
    const startedAtMs = performance.now();
    await this.kubectl.run(['delete', 'pod', metadata.name, '--wait=false']);
    // On a local cluster, listing the whole release would take CPU time from the shop while it lacks an instance.
    const listPeers = (): Promise<readonly Pod[]> =>
      this.listAll(`${component}=${metadata.labels[component]}`);
    // A pod of a Deployment gets another name.
    const isSuccessor = ({ metadata: { name, uid } }: Pod): boolean =>
      uid !== metadata.uid && (name === metadata.name || !before.some((pod) => pod.metadata.name === name));
    const isReady = ({ status }: Pod): boolean =>
      status.conditions.some(({ type, status: value }) => type === 'Ready' && value === 'True');
    const hasStopped = async (): Promise<boolean> => {
      const isGone = (await listPeers()).every((pod) => pod.metadata.uid !== metadata.uid);
      if (!isGone) await this.watchUntil(metadata.name, 'delete');
      return isGone;
    };
    const hasReadySuccessor = async (): Promise<boolean> => {
      const successors = (await listPeers()).filter(isSuccessor);
      if (successors.some(isReady)) return true;
      if (successors[0] !== undefined) await this.watchUntil(successors[0].metadata.name, 'condition=Ready');
      return false;
    };
    const wait = async (isMet: () => Promise<boolean>, timeoutMs: number): Promise<number> => {
      if (await waitFor(isMet, { timeoutMs, intervalMs: pollMs })) return performance.now();
      throw new Failure(
        `The pod ${metadata.name} is not ready again: see \`kubectl describe pod ${metadata.name}\`.`,
      );
    };
    return async () => {
      const stoppedAtMs = await wait(hasStopped, deleteTimeoutMs);
      const readyAtMs = await wait(hasReadySuccessor, readyTimeoutMs);
      return { stoppedMs: stoppedAtMs - startedAtMs, readyMs: readyAtMs - stoppedAtMs };
    };
  }

  /** The metrics of each instance of a service, in the format of Prometheus. */
  async readMetrics(service: string): Promise<readonly string[]> {
    const pods = (await this.list()).filter((pod) => serviceOf(pod) === service);
    if (pods.length === 0) throw new Failure(`No instance of ${service} runs.`);
    const read = ({ metadata }: Pod): Promise<string> =>
      this.kubectl.run(['exec', metadata.name, '--', 'node', '--eval', callSelf, '/metrics']);
    return Promise.all(pods.map(read));
  }

  /**
   * Waits without polling, because each start of kubectl takes CPU time from a cluster on the same machine. The caller
   * lists the pods afterwards, so a timeout or a missing permission to watch is no error.
   */
  private async watchUntil(pod: string, state: 'delete' | 'condition=Ready'): Promise<void> {
    await this.kubectl
      .run(['wait', `pod/${pod}`, '--for', state, '--timeout', `${maxWatchSeconds}s`])
      .catch(() => undefined);
  }

  /** Undefined for a pod that is no part of the shop, such as a job. */
  private describe(pod: Pod, pods: readonly Pod[]): PodProcess | undefined {
    const own = pod.metadata.labels[component] ?? '';
    const isOfCluster = clusterOfMember(own) !== sharedCluster;
    const kind = isOfCluster ? 'postgres' : kinds[serviceOf(pod)];
    if (kind === undefined) return undefined;
    const service = kind === 'service' ? serviceOf(pod) : kind;
    const nameIfAlone = isOfCluster ? own : service;
    const name = this.processOf(pod);
    const isAlone = pods.filter(({ metadata }) => metadata.labels[component] === own).length === 1;
    return {
      name: isAlone && !/-([2-9]|\d\d|canary-1)$/.test(name) ? nameIfAlone : name,
      kind,
      service,
      canPause: pausable.includes(kind),
    };
  }

  private async find(process: string, listed?: readonly Pod[]): Promise<Pod> {
    const pods = listed ?? (await this.list());
    const names = [process, `${process}-1`];
    const found =
      pods.find((pod) => names.includes(this.processOf(pod))) ??
      pods.find(({ metadata }) => metadata.labels[component] === (components[process] ?? process));
    if (found !== undefined) return found;
    const known = pods.map((pod) => this.processOf(pod)).sort();
    throw new Failure(`The release has no process ${process}. Its pods are ${known.join(', ')}.`);
  }

  /** The chart shortens the release's part of a name that would be too long. */
  private processOf({ metadata: { name, labels } }: Pod): string {
    if (name.startsWith(`${this.fullname}-`)) return name.slice(this.fullname.length + 1);
    return name.slice(name.lastIndexOf(`-${labels[component]}-`) + 1);
  }

  private async list(): Promise<readonly Pod[]> {
    return (await this.listAll()).filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  }

  /** Lists the release's pods that have all given labels (`name=value`), including terminating pods. */
  private async listAll(...labels: readonly string[]): Promise<readonly Pod[]> {
    const ofRelease = [`app.kubernetes.io/instance=${this.release}`, 'app.kubernetes.io/part-of=tristate'];
    const selector = [...ofRelease, ...labels].join(',');
    const { items } = await this.kubectl.read(podsSchema, 'pods', '--selector', selector);
    return items;
  }
}
