import { z } from 'zod';
import { Failure } from '#client/failure.js';
import { Kubectl } from './kubectl.js';
import { PodTunnel, type TunnelOptions } from './pod-tunnel.js';
import { Pods } from './pods.js';

const metadata = z.object({
  name: z.string(),
  namespace: z.string(),
  uid: z.string().optional(),
  generation: z.int().optional(),
  labels: z.record(z.string(), z.string()),
});
const volume = z.object({
  name: z.string(),
  secret: z.object({ secretName: z.string() }).optional(),
});
const objectSchema = z.object({
  kind: z.string(),
  metadata,
  status: z.object({ readyReplicas: z.int().optional() }).optional(),
  spec: z.object({
    replicas: z.int().optional(),
    template: z.object({ spec: z.object({ volumes: z.array(volume).default([]) }) }).optional(),
  }),
});
const listSchema = z.object({ items: z.array(objectSchema) });
const secretSchema = z.object({ data: z.record(z.string(), z.string()) });

const [instance, component] = ['app.kubernetes.io/instance', 'app.kubernetes.io/component'];
/** Of all containers that serve HTTP. */
const containerPort = 8080;
/** For all rollouts of one command, as `--timeout` in the manual's commands of Helm. */
const rolloutsTimeoutSeconds = 600;
const ofTristate = 'app.kubernetes.io/part-of=tristate';

type KubernetesObject = z.infer<typeof objectSchema>;

/** A release of the chart in the cluster of kubectl's context. */
export class Release {
  readonly pods: Pods;

  private constructor(
    private readonly kubectl: Kubectl,
    private readonly objects: readonly KubernetesObject[],
    private readonly frontDoor: KubernetesObject,
    readonly adminToken: string,
  ) {
    this.pods = new Pods(kubectl, frontDoor.metadata.labels[instance] ?? '', frontDoor.metadata.name);
  }

  /**
   * @param address RELEASE in the namespace of the context, or NAMESPACE/RELEASE
   * @param context the context to stay with, even if the user selects another context
   * @throws Failure that names the existing releases
   */
  static async find(address: string, context?: string): Promise<Release> {
    const [, namespace, name = ''] = /^(?:([a-z0-9-]+)\/)?([a-z0-9][a-z0-9.-]*)$/.exec(address) ?? [];
    if (name === '')
      throw new Failure(`"${address}" is not a release. Write --kube RELEASE, or --kube NAMESPACE/RELEASE.`);
    const kubectl = new Kubectl(namespace, context);
    const selector = `${instance}=${name},${ofTristate}`;
    const { items } = await kubectl.read(
      listSchema,
      'services,statefulsets,deployments',
      '--selector',
      selector,
    );
    const services = items.filter(({ kind }) => kind === 'Service');
    const frontDoor = services.find((service) => service.metadata.labels[component] === 'front-door');
    if (frontDoor === undefined) throw await unknownRelease(address);
    // The namespace of the context can change while this command runs.
    const own = new Kubectl(frontDoor.metadata.namespace, context);
    return new Release(own, items, frontDoor, await readAdminToken(own, items));
  }

  /** NAMESPACE/RELEASE */
  get address(): string {
    const { namespace, labels } = this.frontDoor.metadata;
    return `${namespace}/${labels[instance]}`;
  }

  /** The StatefulSets and Deployments that had fewer ready pods than they should when the release was found. */
  get shortWorkloads(): { name: string; ready: number; wanted: number }[] {
    return this.objects
      .map(({ metadata: { name }, spec, status }) => ({
        name,
        ready: status?.readyReplicas ?? 0,
        wanted: spec.replicas ?? 0,
      }))
      .filter(({ ready, wanted }) => ready < wanted);
  }

  /**
   * Waits until each workload that has been changed or added since this release was found has its new pods ready.
   * @throws Failure if a rollout has not ended in time
   */
  async awaitRollouts(report: (workload: string) => void): Promise<void> {
    const selector = `${instance}=${this.frontDoor.metadata.labels[instance]},${ofTristate}`;
    const { items } = await this.kubectl.read(listSchema, 'statefulsets,deployments', '--selector', selector);
    const versionOf = ({ metadata: { uid, generation } }: KubernetesObject): string => `${uid} ${generation}`;
    const known = new Set(this.objects.map(versionOf));
    const deadlineMs = performance.now() + rolloutsTimeoutSeconds * 1_000;
    for (const changed of items.filter((workload) => !known.has(versionOf(workload)))) {
      const name = `${changed.kind.toLowerCase()}/${changed.metadata.name}`;
      const seconds = Math.max(1, Math.round((deadlineMs - performance.now()) / 1_000));
      report(name);
      await this.kubectl
        .run(['rollout', 'status', name, '--timeout', `${seconds}s`], (seconds + 30) * 1_000)
        .catch((error: Error) => {
          throw new Failure(`The rollout of ${name} has not ended. ${error.message}`, { cause: error });
        });
    }
  }

  /** Opens a tunnel to the front door. @returns the address on this machine */
  openFrontDoor(options?: TunnelOptions): Promise<string> {
    return this.open(this.frontDoor, options);
  }

  /** @throws Failure if the release has no console */
  openConsole(): Promise<string> {
    const console = this.objects.find(
      ({ kind, metadata: { labels } }) => kind === 'Service' && labels[component] === 'console',
    );
    if (console !== undefined) return this.open(console);
    throw new Failure('The release has no console. Set console.enabled to true.');
  }

  private open({ metadata }: KubernetesObject, options?: TunnelOptions): Promise<string> {
    return PodTunnel.open(this.kubectl, metadata.name, containerPort, options);
  }
}

/** The pods name the Secret, whether it is generated or one of the user. */
async function readAdminToken(kubectl: Kubectl, objects: readonly KubernetesObject[]): Promise<string> {
  const volumes = objects.flatMap(({ spec }) => spec.template?.spec.volumes ?? []);
  const name = volumes.find((one) => one.name === 'secrets')?.secret?.secretName;
  if (name === undefined) throw new Failure('The release has no pod with the admin token.');
  const { data } = await kubectl.read(secretSchema, 'secret', name);
  const token = Buffer.from(data['admin-token'] ?? '', 'base64')
    .toString()
    .trim();
  if (token !== '') return token;
  throw new Failure(`The Secret ${name} has no admin-token.`);
}

async function unknownRelease(address: string): Promise<Failure> {
  const everywhere = new Kubectl(undefined);
  const selector = `${ofTristate},${component}=front-door`;
  const all = await everywhere
    .read(listSchema, 'services', '--all-namespaces', '--selector', selector)
    .catch(() => ({ items: [] }));
  const names = all.items.map((one) => `${one.metadata.namespace}/${one.metadata.labels[instance]}`);
  const hint =
    names.length === 0
      ? 'Install one: docs/guide/kubernetes.md has the commands.'
      : `Releases in this cluster: ${names.join(', ')}.`;
  return new Failure(`The cluster has no release ${address} of Tristate. ${hint}`);
}
