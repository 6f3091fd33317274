import { waitUntil } from '../../system/e2e/wait-until.js';
import { kubectl, pollLater } from './commands.js';
import { allReady, pods } from './pods.js';

const deadlineMs = 300_000;

/**
 * Stops all database servers, which keep their data, while the database failover loses its record with its pod.
 * Resolves when all pods are ready again.
 */
export async function loseRecordWhileServersAreDown(): Promise<void> {
  const scale = (replicas: number): Promise<string> =>
    kubectl('scale', 'statefulset/shop-tristate-database-failover', '--replicas', String(replicas));
  await scale(0);
  await waitUntil('the end of the database failover', deadlineMs, async () => {
    return (await pods('database-failover')).length === 0 || pollLater();
  });
  // A container that restarts keeps the volumes of its pod.
  for (const { metadata } of await pods('postgres'))
    await kubectl('exec', metadata.name, '--', 'bash', '-c', 'kill 1');
  await waitUntil('the restart of all database containers', deadlineMs, async () => {
    const containers = (await pods('postgres')).flatMap(({ status }) => status.containerStatuses);
    return containers.every(({ restartCount, ready }) => restartCount > 0 && !ready) || pollLater();
  });
  await scale(1);
  await allReady();
}
