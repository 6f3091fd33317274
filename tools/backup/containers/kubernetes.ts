import { z } from 'zod';

import { ControlClient } from '#client/control-client.js';
import { Failure } from '#client/failure.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { Kubectl } from '#kube/kubectl.js';
import type { Release } from '#kube/release.js';
import { ownDatabaseRefusal } from '../backup.js';
import { needsNoGate } from '../running-shop.js';
import { bash, Shell } from '../shell.js';
import { byName, describeServer, type ContainerServer, type ContainerShop } from './container-shop.js';

const containerSchema = z.object({
  name: z.string(),
  command: z.array(z.string()).default([]),
  env: z.array(z.object({ name: z.string(), value: z.string().optional() })).default([]),
});
const statefulSetSchema = z.object({
  metadata: z.object({ name: z.string(), labels: z.record(z.string(), z.string()) }),
  spec: z.object({
    replicas: z.int(),
    volumeClaimTemplates: z.array(z.unknown()).default([]),
    template: z.object({ spec: z.object({ containers: z.array(containerSchema) }) }),
  }),
});

const containerStatusSchema = z.object({
  ready: z.boolean(),
  lastState: z.object({ terminated: z.object({ exitCode: z.int() }).optional() }),
});
const podsSchema = z.object({
  items: z.array(
    z.object({
      metadata: z.object({ name: z.string() }),
      status: z.object({ containerStatuses: z.array(containerStatusSchema).default([]) }),
    }),
  ),
});

export interface Workload {
  readonly name: string;
  readonly component: string;
  readonly pods: readonly string[];
  readonly container: z.infer<typeof containerSchema>;
  readonly hasVolumes: boolean;
  /** Undefined for a server. */
  readonly service: string | undefined;
  readonly isPostgres: boolean;
}

const component = 'app.kubernetes.io/component';
export const deleteTimeoutMs = 600_000;

const variable = ({ env }: Workload['container'], wanted: string): string | undefined =>
  env.find(({ name }) => name === wanted)?.value;

/** A release of the chart, as backup and restore see it. */
export class KubernetesShop {
  readonly name: string;
  readonly namespace: string;
  readonly kubectl: Kubectl;
  readonly selector: string;

  /** @param context stays in use, even if the user selects another context meanwhile */
  constructor(
    private readonly release: Release,
    readonly context: string | undefined,
  ) {
    const [namespace = '', name = ''] = release.address.split('/');
    [this.namespace, this.name] = [namespace, name];
    this.kubectl = new Kubectl(namespace, context);
    this.selector = `app.kubernetes.io/instance=${name},app.kubernetes.io/part-of=tristate`;
  }

  async openControl(): Promise<ControlClient> {
    const { release } = this;
    return new ControlClient(new FrontDoorClient(await release.openFrontDoor()), release.adminToken);
  }

  async listWorkloads(): Promise<Workload[]> {
    const schema = z.object({ items: z.array(statefulSetSchema) });
    const { items } = await this.kubectl.read(schema, 'statefulsets', '--selector', this.selector);
    return items.flatMap(({ metadata, spec }) =>
      spec.template.spec.containers.slice(0, 1).map((container) => ({
        name: metadata.name,
        component: metadata.labels[component] ?? '',
        pods: Array.from({ length: spec.replicas }, (_, index) => `${metadata.name}-${index + 1}`),
        container,
        hasVolumes: spec.volumeClaimTemplates.length > 0,
        service: variable(container, 'TRISTATE_SERVICE'),
        isPostgres: variable(container, 'TRISTATE_SERVICE') === undefined && container.name === 'postgres',
      })),
    );
  }

  /** @param knownStage for a release whose services are deleted */
  async open(knownStage?: number): Promise<ContainerShop> {
    const workloads = await this.listWorkloads();
    const servers = workloads.filter(({ isPostgres }) => isPostgres).flatMap((one) => this.serversOf(one));
    const services = workloads.filter(({ service }) => service !== undefined);
    const stage = knownStage ?? Number(services[0] && variable(services[0].container, 'TRISTATE_STAGE'));
    if (Number.isNaN(stage))
      throw new Failure(
        `${this.release.address} has no services. If \`move-to-volumes\` was interrupted, run it again.`,
      );
    if (servers.length === 0) throw ownDatabaseRefusal();
    return {
      place: 'kubernetes',
      stage,
      servers: servers.sort(byName),
      findGates: () => {
        const all = services
          .filter(({ service = '' }) => !needsNoGate(service))
          .flatMap(({ pods, container, service = '' }) =>
            pods.map((name) => ({
              name,
              service,
              shell: this.shellOf(name, container.name),
              address: '127.0.0.1:8080',
            })),
          );
        return Promise.resolve({ all, adminToken: this.release.adminToken });
      },
      restartServices: async () => {
        await this.deletePods(['redis']);
        await this.deletePods(
          services.flatMap((one) => (one.service === 'database-failover' ? [] : one.component)),
        );
      },
      emptyDamagedStore: () => this.emptyDamagedStore(),
    };
  }

  private async emptyDamagedStore(): Promise<boolean> {
    const selector = ['--selector', `${this.selector},${component}=store`];
    const { items } = await this.kubectl.read(podsSchema, 'pods', ...selector);
    const failing = items
      .flatMap(({ status }) => status.containerStatuses)
      .filter(({ ready, lastState }) => !ready && lastState.terminated?.exitCode === 1);
    if (failing.length * 2 <= items.length) return false;
    const claims = items.map(({ metadata }) => `data-${metadata.name}`);
    await this.kubectl.run([
      'delete',
      'persistentvolumeclaims',
      ...claims,
      '--ignore-not-found',
      '--wait=false',
    ]);
    await this.deletePods(['store']);
    return true;
  }

  /** The databases are down, so the pods have no work to finish. kubectl waits for their end. */
  private async deletePods(components: readonly string[]): Promise<void> {
    const selector = `${this.selector},${component} in (${components.join(',')})`;
    await this.kubectl.run(
      ['delete', 'pods', '--selector', selector, '--grace-period', '1'],
      deleteTimeoutMs,
    );
  }

  private serversOf({ component: stem, pods, container }: Workload): ContainerServer[] {
    return pods.map((pod, index) => {
      const shell = this.shellOf(pod, container.name);
      return describeServer({
        name: `${stem}-${index + 1}`,
        shell,
        folder: variable(container, 'PGDATA') ?? '',
        script: container.command.at(-1) ?? '',
        // A deleted pod would lose data that is on no volume. The script is the container's first process.
        restart: () => shell.run(bash('kill -TERM 1')),
      });
    });
  }

  private shellOf(pod: string, container: string): Shell {
    const exec = this.kubectl.arguments(['exec', '--stdin', pod, '--container', container]);
    return new Shell({ name: pod, prefix: ['kubectl', ...exec, '--'], canLoseOutput: true });
  }
}
