import { z } from 'zod';
import { Kubectl } from './kubectl.js';
import { nodeOriginSchema, readContainerLimits } from './node-containers.js';

/** Bounds of the default installation. A test compares them with the rendered chart. */
export const chartNeeds = { version: '1.30', milliCpus: 900, memoryBytes: 1.6 * 2 ** 30, pods: 25 } as const;

export interface Resources {
  readonly milliCpus: number;
  readonly memoryBytes: number;
  readonly pods: number;
}

export interface ClusterRoom {
  /** The version of each node that accepts ordinary pods. */
  readonly versions: readonly string[];
  /** The total resources of those nodes, less the requests of their pods. */
  readonly free: Resources;
  /** The free resources of the machines behind the nodes. Less than `free` if nodes share a machine or have limits. */
  readonly freeOnMachines: Resources;
  /** The total resource requests of the shop's own pods, including pending pods. */
  readonly installed: Resources;
}

/** Reads a quantity of Kubernetes, such as 250m, 1.5Gi, 500M or 1e9. */
function readQuantity(text: string): number {
  const [, digits, prefix = ' ', binary] = /^(.*?)(?:([numkKMGTPE])(i)?)?$/.exec(text) ?? [];
  const power = 'num kMGTPE'.indexOf(prefix.replace('K', 'k')) - 3;
  return Number(digits) * (binary ? 1024 : 1000) ** power;
}

const quantities = z.record(z.string(), z.coerce.string().transform(readQuantity)).default({});
const resources = z.object({ requests: quantities }).optional();
const containers = z.array(z.object({ resources, restartPolicy: z.string().optional() })).default([]);
const nodeSchema = nodeOriginSchema.extend({
  spec: nodeOriginSchema.shape.spec.extend({
    unschedulable: z.boolean().default(false),
    taints: z.array(z.object({ effect: z.string() })).default([]),
  }),
  status: z.object({
    allocatable: quantities,
    nodeInfo: z.object({ kubeletVersion: z.string(), bootID: z.string().default('') }),
  }),
});
export const podSpecSchema = z.object({
  nodeName: z.string().optional(),
  containers,
  initContainers: containers,
  resources,
  overhead: quantities,
});
const podSchema = z.object({
  metadata: z.object({ namespace: z.string(), labels: z.record(z.string(), z.string()).default({}) }),
  spec: podSpecSchema,
  status: z.object({ phase: z.string() }),
});

type Node = z.output<typeof nodeSchema>;
type Pod = z.output<typeof podSchema>;
type PodSpec = Pod['spec'];

const sum = (amounts: readonly number[]): number => amounts.reduce((total, amount) => total + amount, 0);

/** @param release RELEASE or NAMESPACE/RELEASE, whose pods are not counted; without it, no pod of a shop is counted */
export async function readClusterRoom(release: string | undefined): Promise<ClusterRoom> {
  const kubectl = new Kubectl(undefined);
  const allNodes = await kubectl.read(z.object({ items: z.array(nodeSchema) }), 'nodes');
  const allPods = await kubectl.read(z.object({ items: z.array(podSchema) }), 'pods', '--all-namespaces');
  // Kubernetes taints a node that is not ready.
  const nodes = allNodes.items.filter(
    ({ spec }) => !spec.unschedulable && spec.taints.every(({ effect }) => effect === 'PreferNoSchedule'),
  );
  const names = new Set(nodes.map(({ metadata }) => metadata.name));
  const pods = allPods.items.filter(({ status }) => !['Succeeded', 'Failed'].includes(status.phase));
  const others = pods.filter((pod) => names.has(pod.spec.nodeName ?? '') && !isOfShop(pod, release));
  const used = sumRequests(others.map(({ spec }) => spec));
  const lessUsed = (capacity: (name: 'cpu' | 'memory') => number): Resources => ({
    milliCpus: Math.max(0, Math.round(capacity('cpu') * 1_000) - used.milliCpus),
    memoryBytes: Math.max(0, capacity('memory') - used.memoryBytes),
    pods: sum(allocatable(nodes, 'pods')) - used.pods,
  });
  const limits = await readContainerLimits(nodes);
  // A node in a container reports the size of its whole machine, whatever the container's limit is.
  const capacityOf = (machine: readonly Node[], name: 'cpu' | 'memory'): number =>
    Math.min(
      Math.max(...allocatable(machine, name)),
      sum(machine.map(({ metadata }) => limits.get(metadata.name)?.[name] ?? Infinity)),
    );
  return {
    versions: nodes.map(({ status }) => status.nodeInfo.kubeletVersion.replace(/^v/, '')),
    free: lessUsed((name) => sum(allocatable(nodes, name))),
    freeOnMachines: lessUsed((name) =>
      sum(groupByMachine(nodes).map((machine) => capacityOf(machine, name))),
    ),
    installed: sumRequests(pods.filter((pod) => isOfShop(pod, release)).map(({ spec }) => spec)),
  };
}

function allocatable(nodes: readonly Node[], name: string): number[] {
  return nodes.map(({ status }) => status.allocatable[name] ?? 0);
}

/** Nodes that run on the same kernel report the same boot id. */
function groupByMachine(nodes: readonly Node[]): Node[][] {
  const machineOf = ({ metadata, status }: Node): string => status.nodeInfo.bootID || metadata.name;
  return [...new Set(nodes.map(machineOf))].map((id) => nodes.filter((node) => machineOf(node) === id));
}

export function sumRequests(pods: readonly PodSpec[]): Resources {
  const total = (name: string): number => sum(pods.map((pod) => requestOf(pod, name)));
  return { milliCpus: Math.round(total('cpu') * 1_000), memoryBytes: total('memory'), pods: pods.length };
}

function isOfShop({ metadata: { namespace, labels } }: Pod, release: string | undefined): boolean {
  const name = labels['app.kubernetes.io/instance'];
  const isMeant = release === undefined || release === name || release === `${namespace}/${name}`;
  return isMeant && labels['app.kubernetes.io/part-of'] === 'tristate';
}

/** As the scheduler counts: init containers run one after the other, but sidecars keep running. */
function requestOf(spec: PodSpec, name: string): number {
  let sidecars = 0;
  let atStart = 0;
  for (const container of spec.initContainers) {
    const request = container.resources?.requests[name] ?? 0;
    atStart = Math.max(atStart, sidecars + request);
    if (container.restartPolicy === 'Always') sidecars += request;
  }
  const running =
    sidecars + sum(spec.containers.map((container) => container.resources?.requests[name] ?? 0));
  return (spec.resources?.requests[name] ?? Math.max(atStart, running)) + (spec.overhead[name] ?? 0);
}
