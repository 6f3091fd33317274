import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import type { ProcessPlan } from '../../supervisor/process-supervisor.js';
import { repositoryRoot } from '../../repository.js';

const redirectModule = join(repositoryRoot, 'dist/tools/launcher/servers/tcp-proxy/redirect-connections.js');

/**
 * Makes a Node process connect through its proxies, also to addresses that it learns at run time.
 *
 * @param routes pairs of a port that the process knows, and the port of the proxy in front of it
 */
export function throughProxies(
  plan: ProcessPlan,
  routes: readonly (readonly [number, number])[],
): ProcessPlan {
  if (routes.length === 0) return plan;
  return {
    ...plan,
    args: [`--import=${pathToFileURL(redirectModule).href}`, ...plan.args],
    environment: { ...plan.environment, TRISTATE_PROXY_PORTS: JSON.stringify(Object.fromEntries(routes)) },
  };
}
