import { Failure } from '#client/failure.js';
import { findProgram } from '#bootstrap/find-program.mjs';
import { chartNeeds, readClusterRoom, type ClusterRoom } from '#kube/cluster-room.js';
import { failed, gibibytes, isAtLeast, passed, type Check } from './check.js';
import { shellWord } from '#bootstrap/shell-word.mjs';
import { chartFolder } from '#launcher/repository.js';

/**
 * Checks whether the default installation of the chart fits into the cluster of kubectl's context.
 * @param release RELEASE or NAMESPACE/RELEASE; its pods count as room, since an upgrade replaces them
 */
export async function checkCluster(release: string | undefined): Promise<Check[]> {
  try {
    return judgeRoom(await readClusterRoom(release));
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    const install =
      process.platform === 'darwin' ? 'brew install kubectl' : 'sudo snap install kubectl --classic';
    const fix = findProgram('kubectl') ? 'kubectl config use-context NAME' : install;
    return [failed('cluster', error.message, fix)];
  }
}

function judgeRoom({ versions, free }: ClusterRoom): Check[] {
  if (versions.length === 0)
    return [
      failed(
        'cluster',
        'No node accepts pods: each is cordoned, tainted or not ready.',
        'kubectl uncordon NODE',
      ),
    ];
  const old = versions.find((version) => !isAtLeast(version, chartNeeds.version));
  const values = shellWord(`${chartFolder}/stages/01-single.yaml`);
  const smallest = `helm install shop ${shellWord(chartFolder)} --namespace shop --create-namespace --values ${values}`;
  const compare = (name: string, resource: keyof typeof free, show: (amount: number) => string): Check => {
    const found = `${show(free[resource])} free; stage 10 requests up to ${show(chartNeeds[resource])}`;
    return free[resource] >= chartNeeds[resource]
      ? passed(name, found)
      : failed(name, `${found}. Enlarge the cluster, or install stage 1.`, smallest);
  };
  return [
    old === undefined
      ? passed('cluster', `Kubernetes ${versions[0]}; nodes that accept pods: ${versions.length}`)
      : failed(
          'cluster',
          `Kubernetes ${old}; the chart needs ${chartNeeds.version} or newer.`,
          'kind create cluster --name tristate',
        ),
    compare('cluster CPU', 'milliCpus', (amount) => `${amount}m`),
    compare('cluster memory', 'memoryBytes', gibibytes),
    compare('cluster pods', 'pods', String),
  ];
}
