import { setTimeout as delay } from 'node:timers/promises';
import { waitUntil } from '../../system/e2e/wait-until.js';
import { helm, kubectl, namespace, run, secondsSince } from './commands.js';
import { ofShop } from './pods.js';

const deadlineMs = 300_000;
const pollMs = 1_000;

/** The value that `findUrl` needs. A forwarded port would end with the pod of the front door. */
export const nodePort = 'exposure.serviceType=NodePort';

export async function removeNamespace(): Promise<void> {
  await run('kubectl', 'delete', 'namespace', namespace, '--ignore-not-found');
}

export async function createNamespace(): Promise<void> {
  await removeNamespace();
  await run('kubectl', 'create', 'namespace', namespace);
  await run('kubectl', 'label', 'namespace', namespace, 'pod-security.kubernetes.io/enforce=restricted');
}

/** @returns the seconds until all pods are ready */
export async function installRelease(chart: string, ...options: string[]): Promise<number> {
  const startedAtMs = performance.now();
  await helm('install', 'shop', chart, '--set', nodePort, ...options, '--wait', '--timeout', '10m');
  return secondsSince(startedAtMs);
}

/** The address of the shop's front door. */
export async function findUrl(inNamespace = namespace): Promise<string> {
  const read = (object: string, field: string): Promise<string> =>
    run('kubectl', 'get', object, '--namespace', inNamespace, '--output', `jsonpath={${field}}`);
  const host = await read('nodes', '.items[0].status.addresses[0].address');
  return `http://${host}:${await read('service/shop-tristate', '.spec.ports[0].nodePort')}`;
}

export async function uninstall({ keepsVolumes = false } = {}): Promise<void> {
  await helm('uninstall', 'shop', '--wait', '--ignore-not-found');
  const objects = ['all,secrets,configmaps,networkpolicies', '--selector', ofShop];
  let left = '';
  // Helm does not wait for the pods of a StatefulSet.
  await waitUntil(
    'an empty namespace',
    deadlineMs,
    async () => {
      left = await kubectl('get', ...objects, '--output', 'name');
      return left === '' || delay(pollMs, undefined);
    },
    () => left,
  );
  if (!keepsVolumes) await kubectl('delete', 'persistentvolumeclaims', '--all');
}
