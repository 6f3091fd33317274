import { mkdirSync } from 'node:fs';
import { join } from 'node:path';

import type { DataFolders } from '../state/data-folder.js';
import type { PlannedStoreMember } from '../plan/plan.js';
import type { ProcessPlan } from '../supervisor/process-supervisor.js';
import { answersOk } from '../system/readiness.js';
import { nodeEnvironment } from '../system/node-environment.js';
import { repositoryRoot } from '../repository.js';
import { stateMarker } from './services.js';
import type { StateFolder } from '../state/state-folder.js';
import { throughProxies } from './tcp-proxy/through-proxies.js';
import type { Values } from '../plan/topology.js';

/** The shop writes a few keys again and again. Older revisions of them are of no use. */
const keepRevisions = 1_000;

/** Keys and their history in memory, before a member refuses writes. */
const maxMb = 64;

/** Memory limits of Node in MB. Values of keys are outside of its heap. */
const maxOldSpaceMb = 96;
const maxSemiSpaceMb = 1;

interface StoreContext {
  readonly state: StateFolder;
  readonly folders: DataFolders;
  readonly store: readonly PlannedStoreMember[];
  readonly values: Values;
}

/** A member of the replicated store. */
export function planStoreMember(
  { name, clientPort, peerPort }: PlannedStoreMember,
  { state, folders, store, values }: StoreContext,
): ProcessPlan {
  const data = join(folders.dataFolder, name);
  mkdirSync(data, { recursive: true, mode: 0o700 });
  const members = store.map((member) => `${member.name}=127.0.0.1:${member.peerPort}`).join(',');
  const plan: ProcessPlan = {
    name,
    kind: 'store',
    port: clientPort,
    command: process.execPath,
    args: [
      `--max-old-space-size=${maxOldSpaceMb}`,
      `--max-semi-space-size=${maxSemiSpaceMb}`,
      join(repositoryRoot, 'dist/bundle/services/store/main.js'),
      `--name=${name}`,
      `--data=${data}`,
      `--client=127.0.0.1:${clientPort}`,
      `--peer=127.0.0.1:${peerPort}`,
      `--members=${members}`,
      `--password-file=${state.adminTokenPath}`,
      `--max-mb=${maxMb}`,
      `--keep-revisions=${keepRevisions}`,
      `--election-ms=${Math.round(firstElectionMs * values.postgres.patience)}`,
      `--log-level=${values.log.level}`,
    ],
    environment: {
      PATH: process.env['PATH'] ?? '',
      NODE_ENV: 'production',
      ...nodeEnvironment,
      [stateMarker]: state.id,
    },
    workingFolder: data,
    stopSignal: 'SIGTERM',
    startAttempts: 1,
    isReady: () => answersOk(clientPort, '/readyz'),
  };
  // Proxy addresses in `--members` would not be enough: members also tell each other their real addresses.
  const routes = store.flatMap((peer) => {
    const proxyPort = peer.proxyPorts.get(name);
    return proxyPort === undefined ? [] : [[peer.peerPort, proxyPort] as const];
  });
  return throughProxies(plan, routes);
}

/** Time without a leader before an election. A busy machine needs more. */
const firstElectionMs = 300;

/** Addresses of the store for its clients: its own members, or an etcd cluster. Empty at stages without a store. */
export function storeUrls({ store }: Values, members: readonly PlannedStoreMember[]): string {
  if (store.external !== '') return store.external;
  return members.map(({ clientPort }) => `http://127.0.0.1:${clientPort}`).join(',');
}

/** Changes nothing at stages without a store. */
export function withExternalStore(values: Values, external: string): Values {
  const { store } = values;
  return store.replicas === 0 && store.external === ''
    ? values
    : { ...values, store: { ...store, replicas: 0, external } };
}
