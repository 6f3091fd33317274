import { valueAt, type Mapping } from '#launcher/plan/values/mapping.js';
import { nodePort, type Cluster } from './clusters.js';

/** The address from which the pods of kind's first node see the connections to a NodePort. */
const nodeAddress = '10.244.0.1';

/**
 * Returns the shop's URL on this machine, and the values that make the URL work. There is no URL if the cluster maps no
 * port, or if the user's values choose another exposure.
 */
export async function planAddress(
  cluster: Cluster,
  values: Mapping,
): Promise<{ url?: string; exposed: Mapping }> {
  const isOwnChoice =
    valueAt(values, 'exposure.serviceType') === 'ClusterIP' ||
    (valueAt(values, 'exposure.nodePort') ?? nodePort) !== nodePort;
  const url = isOwnChoice ? undefined : await cluster.findUrl();
  if (url === undefined) return { exposed: {} };
  const wanted = Object.entries({
    'exposure.serviceType': 'NodePort',
    'exposure.nodePort': nodePort,
    // A load tool names its clients in X-Forwarded-For. Otherwise `ip-hash` would see the node as the only client.
    'frontDoor.trustedProxies': `{127.0.0.1,${nodeAddress}}`,
  });
  return { url, exposed: Object.fromEntries(wanted.filter(([path]) => valueAt(values, path) === undefined)) };
}
