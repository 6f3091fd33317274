import { z } from 'zod';
import { Failure } from '#client/failure.js';
import { waitFor } from '#client/wait-for.js';
import type { SelfAct } from '#contract/console/pulse.js';
import type { Kubectl } from './kubectl.js';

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

const component = 'app.kubernetes.io/component';
/** Processes whose pods have another name. */
const components: Readonly<Record<string, string>> = { nginx: 'front-door' };
/** Components that are no services of the shop, so that only a signal pauses them. */
const servers = ['postgres', 'front-door'];
const deleteTimeoutMs = 90_000;
const readyTimeoutMs = 300_000;
const pollMs = 250;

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

  /** Stops a process without closing its connections. @returns the function that continues it earlier */
  async pause(process: string, forMs: number): Promise<() => Promise<void>> {
    const { metadata } = await this.find(process);
    const { name } = metadata;
    if (servers.includes(metadata.labels[component] ?? '')) {
      await this.signal(name, 'STOP');
      return () => this.signal(name, 'CONT');
    }
    if (metadata.labels[component] === 'redis')
      throw new Failure(
        'Redis is the first process of its container, which no signal pauses. Kill it instead.',
      );
    const act: SelfAct = { act: 'pause', forMs };
    await this.kubectl.run(['exec', name, '--', 'node', '--eval', callSelf, '/self', JSON.stringify(act)]);
    return () => Promise.resolve();
  }

  /** Deletes the pod with its usual time to end, and waits until its successor is ready. */
  async restart(process: string): Promise<{ stoppedMs: number; readyMs: number }> {
    const { metadata } = await this.find(process);
    const startedAtMs = performance.now();
    await this.kubectl.run(['delete', 'pod', metadata.name], deleteTimeoutMs);
    const stoppedAtMs = performance.now();
    const isReady = async (): Promise<boolean> => {
      const successor = (await this.list()).find((pod) => pod.metadata.name === metadata.name);
      const ready = successor?.status.conditions.find(({ type }) => type === 'Ready');
      return successor?.metadata.uid !== metadata.uid && ready?.status === 'True';
    };
    if ((await waitFor(isReady, { timeoutMs: readyTimeoutMs, intervalMs: pollMs })) === undefined)
      throw new Failure(
        `The pod ${metadata.name} is not ready again: see \`kubectl describe pod ${metadata.name}\`.`,
      );
    return { stoppedMs: stoppedAtMs - startedAtMs, readyMs: performance.now() - stoppedAtMs };
  }

  /** The metrics of each instance of a service, in the format of Prometheus. */
  async readMetrics(service: string): Promise<readonly string[]> {
    const pods = (await this.list()).filter(({ metadata }) => metadata.labels[component] === service);
    if (pods.length === 0) throw new Failure(`No instance of ${service} runs.`);
    const read = ({ metadata }: Pod): Promise<string> =>
      this.kubectl.run(['exec', metadata.name, '--', 'node', '--eval', callSelf, '/metrics']);
    return Promise.all(pods.map(read));
  }

  /** The first process of a container cannot be stopped from inside. All others can, which include the server. */
  private async signal(pod: string, name: 'STOP' | 'CONT'): Promise<void> {
    await this.kubectl.run(['exec', pod, '--', 'sh', '-c', `kill -${name} -1`]);
  }

  private async find(process: string): Promise<Pod> {
    const pods = await this.list();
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
    const selector = `app.kubernetes.io/instance=${this.release},app.kubernetes.io/part-of=tristate`;
    const { items } = await this.kubectl.read(podsSchema, 'pods', '--selector', selector);
    return items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  }
}
