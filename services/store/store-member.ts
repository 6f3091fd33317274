import type { IncomingMessage, ServerResponse } from 'node:http';
import type { MemberStatus, ReplicatedLog, StateMachine } from './consensus/replicated-log.js';
import { ClientPort } from './api/client-port.js';
import { GrpcApi } from './api/grpc-api.js';
import { JsonApi, sendText } from './api/json-api.js';
import type { StoreApi } from './api/store-api.js';
import { RemoteLeader } from './adapters/remote-leader.js';
import type { StoreMetrics } from './adapters/store-metrics.js';
import { Access } from './domain/access.js';
import { Agreement } from './domain/agreement.js';
import { ClusterRequests } from './domain/cluster-requests.js';
import { Housekeeping } from './domain/housekeeping.js';
import { KeyRequests } from './domain/key-requests.js';
import { LeaseExpiry } from './domain/lease-expiry.js';
import { LeaseRequests } from './domain/lease-requests.js';
import { apiVersion, MaintenanceRequests } from './domain/maintenance-requests.js';
import { Quota } from './domain/quota.js';
import { StoreState } from './domain/store-state.js';
import { Watches } from './domain/watches.js';

export interface StoreMemberOptions {
  readonly client: { readonly host: string; readonly port: number };
  /** Limit of the keys and their history in memory. */
  readonly maxBytes: number;
  /** Revisions that stay readable; undefined: all, until a client compacts them. */
  readonly keepRevisions: number | undefined;
  /** Of the user `root`; undefined: no authentication. */
  readonly password: string | undefined;
  readonly openLog: (state: StateMachine) => Promise<ReplicatedLog>;
  readonly metrics: StoreMetrics;
}

/** A running member of the store. */
export interface StoreMember {
  readonly clientPort: number;
  close(): Promise<void>;
}

export async function startStoreMember(options: StoreMemberOptions): Promise<StoreMember> {
  const state = new StoreState();
  const watches = new Watches(state);
  const log = await options.openLog(state);
  const { metrics } = options;
  metrics.follow(log);
  const agreement = new Agreement(log, state, (reason) => metrics.failed(reason));
  const expiry = new LeaseExpiry(state.leases);
  const leader = new RemoteLeader(log, options.password);
  const api: StoreApi = {
    keys: new KeyRequests(state, agreement, new Quota(state, agreement, options.maxBytes)),
    leases: new LeaseRequests(state, agreement, expiry, leader),
    cluster: new ClusterRequests(log, agreement),
    maintenance: new MaintenanceRequests(state, log, agreement),
    access: new Access(options.password),
    watches,
    header: () => agreement.header(),
    hasLeader: () => log.status().leader !== undefined,
  };
  const { keepRevisions } = options;
  const housekeeping = new Housekeeping({ state, agreement, expiry, keepRevisions });
  log.onLeaderChange(() => housekeeping.leaderChanged());
  const json = new JsonApi(api);
  const port = new ClientPort((request, response) => {
    void answer({ log, json, metrics }, request, response);
  });
  const grpc = new GrpcApi(api);
  grpc.addTo(port.grpc);
  const clientPort = await port.listen(options.client);
  return {
    clientPort,
    close: async () => {
      housekeeping.close();
      await log.handOver();
      grpc.endKeepAlives();
      await port.close();
      leader.close();
      await log.close();
    },
  };
}

interface HttpParts {
  readonly log: ReplicatedLog;
  readonly json: JsonApi;
  readonly metrics: StoreMetrics;
}

async function answer(
  { log, json, metrics }: HttpParts,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { pathname } = new URL(request.url ?? '/', 'http://store');
  const [, version, path] = /^\/(v3|v3beta)(\/.*)$/.exec(pathname) ?? [];
  if (version !== undefined && path !== undefined) return json.handle(path, request, response);
  const sendJson = (status: number, body: object): void => {
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  };
  const { leader, memberId, members } = log.status();
  const hasLeader = leader !== undefined;
  // A member that has lost its data has no vote yet. Until then, no other member may stop.
  const isLearner = members.some(({ id, isLearner: learns }) => id === memberId && learns);
  switch (pathname) {
    case '/version':
      return sendJson(200, { etcdserver: apiVersion, etcdcluster: apiVersion.replace(/\d+$/, '0') });
    case '/health':
      return sendJson(hasLeader ? 200 : 503, { health: String(hasLeader) });
    case '/healthz':
      return sendJson(200, { status: 'ok' });
    case '/readyz':
      if (isLearner) return sendJson(503, { status: 'learner' });
      return sendJson(hasLeader ? 200 : 503, { status: hasLeader ? 'ok' : 'no leader' });
    case '/member':
      return sendJson(200, describeMember(log.status(), metrics));
    case '/metrics':
      return sendText(response, 200, await metrics.text());
    default:
      return sendText(response, 404, '404 page not found\n');
  }
}

/** State of this member, for `tristate store`. */
function describeMember(status: MemberStatus, { fsyncP99Ms }: StoreMetrics): object {
  const { memberId, leader, term, committedIndex, appliedIndex, members } = status;
  const self = members.find(({ id }) => id === memberId);
  const role = leader === memberId ? 'leader' : self?.isLearner === true ? 'learner' : 'follower';
  return {
    name: self?.name ?? '',
    id: memberId.toString(16),
    pid: process.pid,
    role: leader === undefined ? 'no leader' : role,
    leader: members.find(({ id }) => id === leader)?.name ?? null,
    term,
    committedIndex,
    appliedIndex,
    fsyncP99Ms: fsyncP99Ms ?? null,
  };
}
