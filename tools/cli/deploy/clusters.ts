import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '#launcher/repository.js';
import { linesOf, type Shell, type Words } from './shell.js';

/** A cluster on this machine. */
export interface Cluster {
  readonly tool: 'kind' | 'minikube';
  readonly name: string;
  /** Each call of kubectl and Helm names this context, so the current context never matters. */
  readonly context: string;
  readonly createCommand: Words;
  load(image: string): Promise<void>;
  exists(): Promise<boolean>;
  /** Starts stopped or paused nodes, and restores a lost context. */
  resume(): Promise<void>;
  listNodes(): Promise<string[]>;
  listImages(node: string): Promise<string[]>;
}

export function kindCluster(shell: Shell, name: string): Cluster {
  const context = `kind-${name}`;
  const kind = (...words: Words): Words => ['kind', ...words, '--name', name];
  const listContainers = async (): Promise<string[]> => linesOf(await shell.read(kind('get', 'nodes')));
  const readServer = async (words: Words): Promise<string | undefined> =>
    /server: (\S+)/.exec((await shell.tryRead(words)) ?? '')?.[1];
  return {
    tool: 'kind',
    name,
    context,
    createCommand: kind('create', 'cluster', '--config', 'deploy/kind/cluster.yaml'),
    load: (image) => shell.run('load the image', kind('load', 'docker-image', image)),
    exists: async () => linesOf(await shell.read(['kind', 'get', 'clusters'])).includes(name),
    async resume() {
      for (const node of await listContainers()) {
        const state = (await shell.read(['docker', 'inspect', '--format', '{{.State.Status}}', node])).trim();
        if (state !== 'running')
          await shell.run(`start ${node}`, ['docker', state === 'paused' ? 'unpause' : 'start', node]);
      }
      const known = await readServer(['kubectl', 'config', 'view', '--minify', '--context', context]);
      if (known === undefined || known !== (await readServer(kind('get', 'kubeconfig'))))
        await shell.run('restore the context', kind('export', 'kubeconfig'));
    },
    listNodes: async () => (await listContainers()).filter((node) => !node.endsWith('-load-balancer')),
    listImages: async (node) =>
      linesOf(await shell.read(['docker', 'exec', node, 'ctr', '-n', 'k8s.io', 'images', 'list', '--quiet'])),
  };
}

export function minikubeCluster(shell: Shell, name: string): Cluster {
  const minikube = (...words: Words): Words => ['minikube', ...words, '--profile', name];
  return {
    tool: 'minikube',
    name,
    context: name,
    // Calico enforces the chart's NetworkPolicies with each container runtime.
    createCommand: minikube('start', '--cni', 'calico', '--memory', '4g', '--cpus', '2'),
    // Given a name instead of an archive, minikube would first compress each new image into its own cache.
    async load(image) {
      const archive = `dist/image-for-${name}.tar`;
      try {
        await shell.run('save the image', ['docker', 'save', '--output', archive, image]);
        await shell.run('load the image', minikube('image', 'load', archive));
      } finally {
        if (!shell.isDryRun) rmSync(join(repositoryRoot, archive), { force: true });
      }
    },
    async exists() {
      const command = ['minikube', 'profile', 'list', '--light'];
      const { valid } = await shell.readJson<{ valid?: { Name: string }[] }>(command);
      return valid?.some(({ Name }) => Name === name) ?? false;
    },
    async resume() {
      // `status` also fails if the context is missing, or leads to another address.
      if ((await shell.tryRead(minikube('status'))) === undefined)
        await shell.run('start the cluster', minikube('start'));
    },
    listNodes: async () => (await shell.read(minikube('node', 'list'))).match(/^\S+(?=\t)/gm) ?? [name],
    // `minikube image ls` would merge the images of all nodes.
    async listImages(node) {
      const output = await shell.read(minikube('ssh', '--node', node, 'sudo crictl images --output json'));
      // The terminal of ssh mixes crictl's warnings into the JSON, so this takes all quoted names.
      return output.match(/(?<=")[^"\s]+:[^"\s]+(?=")/g) ?? [];
    },
  };
}

/** Returns the nodes whose container runtime does not have the image. */
export async function nodesWithout(cluster: Cluster, image: string): Promise<string[]> {
  const lacking = [];
  for (const node of await cluster.listNodes()) {
    const names = await cluster.listImages(node);
    if (!names.map(shortName).includes(shortName(image))) lacking.push(node);
  }
  return lacking;
}

/** Removes the prefix that a container runtime adds to a name without a registry. */
const shortName = (image: string): string => image.replace(/^(docker\.io\/(library\/)?|localhost\/)/, '');
