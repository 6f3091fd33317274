import { join } from 'node:path';

import { repositoryRoot } from '../../repository.js';
import type { PlannedMember, PlannedStoreMember } from '../../plan/plan.js';
import { answersOk } from '../../system/readiness.js';
import { stateMarker } from '../services.js';
import type { StateFolder } from '../../state/state-folder.js';
import type { ProcessPlan } from '../../supervisor/process-supervisor.js';
import type { TcpProxyOptions } from './tcp-proxy.js';

/** Users of a proxy: `clients` are services and the database failover, `replication` are the other servers. */
export type ProxyUser = 'clients' | 'replication';

export function proxyName(user: ProxyUser, member: string): string {
  return `${user}->${member}`;
}

export interface PlannedTcpProxy {
  readonly state: StateFolder;
  readonly members: readonly PlannedMember[];
  readonly store: readonly PlannedStoreMember[];
  readonly controlPort: number;
  /** The proxies of the services. */
  readonly others?: readonly TcpProxyOptions[];
}

/** One small process has all proxies. It runs only with `--network-faults`, since a proxy delays every statement. */
export function planTcpProxy({
  state,
  members,
  store,
  controlPort,
  others = [],
}: PlannedTcpProxy): ProcessPlan {
  const betweenMembers = store.flatMap(({ name: to, peerPort: targetPort, proxyPorts }): TcpProxyOptions[] =>
    Array.from(proxyPorts, ([from, listenPort]) => ({ name: `${from}->${to}`, listenPort, targetPort })),
  );
  const proxies = members.flatMap(({ name, port: targetPort, proxyPorts }): TcpProxyOptions[] =>
    proxyPorts === undefined
      ? []
      : (['clients', 'replication'] as const).map((user) => ({
          name: proxyName(user, name),
          listenPort: proxyPorts[user],
          targetPort,
        })),
  );
  return {
    name: 'tcp-proxy',
    kind: 'tcp-proxy',
    port: controlPort,
    command: process.execPath,
    args: ['--max-old-space-size=64', join(repositoryRoot, 'dist/tools/launcher/servers/tcp-proxy/main.js')],
    environment: {
      PATH: process.env['PATH'] ?? '',
      [stateMarker]: state.id,
      TRISTATE_TCP_PROXIES: JSON.stringify({
        proxies: [...proxies, ...betweenMembers, ...others],
        controlPort,
        adminTokenPath: state.adminTokenPath,
      }),
    },
    workingFolder: state.path,
    stopSignal: 'SIGTERM',
    startAttempts: 1,
    isReady: () => answersOk(controlPort, '/healthz'),
  };
}
