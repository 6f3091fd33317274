import { Failure } from '#client/failure.js';
import { buildFromOutput } from '../containers/image.js';
import type { Tool } from './check.js';
import { linesOf, run } from './commands.js';

/** The name in deploy/kind/, which `npm run deploy` also uses. */
export const clusterName = 'tristate';

/** The test deletes its clusters by name, so it must not start beside a cluster that someone has kept. */
export async function requireEmptyEngine(): Promise<void> {
  const nodes = linesOf(await run('docker', 'ps', '--all', '--format', '{{.Names}}'));
  if (nodes.length === 0) return;
  throw new Failure(
    `The engine already has a cluster (${nodes.join(', ')}). Delete it, or name it with --context.`,
  );
}

export async function createTwoWorkers(): Promise<void> {
  await run('kind', 'create', 'cluster', '--config', 'deploy/kind/two-workers.yaml');
  await run('kubectl', 'wait', 'nodes', '--all', '--for', 'condition=Ready', '--timeout', '5m');
}

/** Succeeds also if there is no cluster. */
export async function deleteCluster(tool: Tool): Promise<void> {
  if (tool === 'kind') await run('kind', 'delete', 'cluster', '--name', clusterName);
  else await run('minikube', 'delete', '--profile', clusterName);
}

/** The names of the containers that are the nodes of a kind cluster. */
export async function listNodes(cluster: string): Promise<string[]> {
  return linesOf(await run('kind', 'get', 'nodes', '--name', cluster));
}

/** Packs the build of a checkout into an image, and loads it into the nodes that run the shop's pods. */
export async function provideImage(cluster: string, image: string, checkout?: string): Promise<void> {
  buildFromOutput({ environment: {} }, image, checkout);
  const nodes = await listNodes(cluster);
  const workers = nodes.filter((node) => /-worker\d*$/.test(node));
  const targets = workers.length > 0 ? workers : nodes;
  await run('kind', 'load', 'docker-image', image, '--name', cluster, '--nodes', targets.join(','));
}
