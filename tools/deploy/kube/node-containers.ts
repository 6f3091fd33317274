// The nodes of kind, and of minikube with its Docker driver, are containers that have the names of the nodes.
// Kubernetes knows neither the limits of these containers nor their share of this machine's CPU, but Docker does.
import { execFile } from 'node:child_process';
import { z } from 'zod';
import { Kubectl } from './kubectl.js';

const timeoutMs = 10_000;

/** The fields of a node that show which tool has created it. */
export const nodeOriginSchema = z.object({
  metadata: z.object({ name: z.string(), labels: z.record(z.string(), z.string()).default({}) }),
  spec: z.object({ providerID: z.string().default('') }),
});

type NodeOrigin = z.output<typeof nodeOriginSchema>;

/** In cores and bytes. `Infinity` if the container has no limit. */
export type ContainerLimits = Readonly<Record<'cpu' | 'memory', number>>;

/** Returns the limits of the nodes that Docker runs, by the name of the node. */
export async function readContainerLimits(
  nodes: readonly NodeOrigin[],
): Promise<Map<string, ContainerLimits>> {
  const format = '{{.Name}} {{.HostConfig.NanoCpus}} {{.HostConfig.Memory}}';
  const lines = await askDocker(['container', 'inspect', '--format', format], nodes);
  return new Map(
    lines.map((line) => {
      const [name = '', nanoCpus, bytes] = line.replace(/^\//, '').split(' ');
      return [name, { cpu: Number(nanoCpus) / 1e9 || Infinity, memory: Number(bytes) || Infinity }];
    }),
  );
}

/**
 * Returns a function that measures how many cores the cluster's nodes use, which takes Docker up to two seconds. The
 * result is 0 if Docker does not run the nodes, or if the user may not list them.
 */
export async function newNodeCpuMeter(): Promise<() => Promise<number>> {
  const { items } = await new Kubectl(undefined)
    .read(z.object({ items: z.array(nodeOriginSchema) }), 'nodes')
    .catch(() => ({ items: [] }));
  return async () => {
    const lines = await askDocker(['stats', '--no-stream', '--format', '{{.CPUPerc}}'], items);
    // 100% is one core. Docker prints `--` for a container without figures.
    return lines.reduce((cores, line) => cores + (Number.parseFloat(line) || 0) / 100, 0);
  };
}

/** Returns a line for each node that Docker knows. Docker may be missing, because minikube also has other drivers. */
async function askDocker(args: readonly string[], nodes: readonly NodeOrigin[]): Promise<string[]> {
  const names = nodes
    .filter(
      ({ metadata, spec }) =>
        spec.providerID.startsWith('kind://') || 'minikube.k8s.io/name' in metadata.labels,
    )
    .map(({ metadata }) => metadata.name);
  if (names.length === 0) return [];
  return new Promise((resolve) => {
    execFile('docker', [...args, ...names], { timeout: timeoutMs }, (_error, stdout) =>
      resolve(stdout.split('\n').filter((line) => line !== '')),
    );
  });
}
