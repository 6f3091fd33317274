import { pipeline, Readable, type Writable } from 'node:stream';
import {
  Metadata,
  status as GrpcStatus,
  type handleUnaryCall,
  type sendUnaryData,
  type Server,
  type ServerDuplexStream,
  type ServerWritableStream,
  type StatusObject,
} from '@grpc/grpc-js';
import {
  AuthService,
  ClusterService,
  KVService,
  LeaseService,
  MaintenanceService,
  WatchService,
  type AuthServer,
  type ClusterServer,
  type KVServer,
  type LeaseServer,
  type MaintenanceServer,
  type WatchServer,
  type LeaseKeepAliveRequest,
  type LeaseKeepAliveResponse,
  type Member,
  type SnapshotRequest,
  type SnapshotResponse,
  type WatchRequest,
  type WatchResponse,
} from '#generated/store/rpc.js';
import { addReflection } from '#service-kit/grpc/reflection.js';
import { Refusal } from '../domain/refusals.js';
import type { StoreApi } from './store-api.js';
import { WatchStream } from './watch-stream.js';

/** Streams with `hasleader` end after this time without a leader, as in etcd. An election is shorter. */
const maxLeaderlessMs = 3_000;
const leaderCheckMs = 500;

/** etcd's services over gRPC. */
export class GrpcApi {
  /** One function for each stream of keep-alives, which ends it after its requests in flight. */
  private readonly keepAliveEnds = new Set<() => void>();

  constructor(private readonly api: StoreApi) {}

  private readonly withLogin = (metadata: Metadata): void => {
    this.api.access.check(metadata.get('token')[0]?.toString());
    this.withoutLogin(metadata);
  };

  /** Clients ask with `hasleader` to be refused by a member that has lost its leader. */
  private readonly withoutLogin = (metadata: Metadata): void => {
    if (metadata.get('hasleader')[0] === 'true' && !this.api.hasLeader()) throw new Refusal('no-leader');
  };

  addTo(server: Server): void {
    const { keys, leases, cluster, maintenance } = this.api;
    server.addService(KVService, {
      range: this.unary((request) => keys.range(request)),
      put: this.unary((request) => keys.put(request)),
      deleteRange: this.unary((request) => keys.deleteRange(request)),
      txn: this.unary((request) => keys.txn(request)),
      compact: this.unary((request) => keys.compact(request)),
    } satisfies KVServer);
    server.addService(LeaseService, {
      leaseGrant: this.unary((request) => leases.leaseGrant(request)),
      leaseRevoke: this.unary((request) => leases.leaseRevoke(request)),
      leaseTimeToLive: this.unary((request) => leases.leaseTimeToLive(request)),
      leaseLeases: this.unary(() => leases.leaseLeases()),
      leaseKeepAlive: (call) => this.keepAlive(call),
    } satisfies LeaseServer);
    server.addService(ClusterService, {
      memberList: this.unary(async () => withPlainAddresses(await cluster.memberList()), this.withoutLogin),
      memberAdd: this.unary(async (request) => withPlainAddresses(await cluster.memberAdd(request))),
      memberRemove: this.unary(async (request) => withPlainAddresses(await cluster.memberRemove(request))),
      memberPromote: this.unary(async (request) => withPlainAddresses(await cluster.memberPromote(request))),
    } satisfies ClusterServer);
    server.addService(MaintenanceService, {
      alarm: this.unary((request) => maintenance.alarm(request)),
      status: this.unary(() => maintenance.status(), this.withoutLogin),
      defragment: this.unary(() => maintenance.defragment()),
      hashKv: this.unary((request) => maintenance.hashKV(request)),
      moveLeader: this.unary((request) => maintenance.moveLeader(request)),
      snapshot: (call) => this.snapshot(call),
    } satisfies MaintenanceServer);
    server.addService(WatchService, { watch: (call) => this.watch(call) } satisfies WatchServer);
    server.addService(AuthService, {
      authenticate: ({ request }, callback) => answer(callback, () => this.api.access.authenticate(request)),
    } satisfies AuthServer);
    addReflection(server, [
      KVService,
      LeaseService,
      ClusterService,
      MaintenanceService,
      WatchService,
      AuthService,
    ]);
  }

  /** Clients keep these streams open, which would delay the stop of this member. */
  endKeepAlives(): void {
    for (const end of this.keepAliveEnds) end();
  }

  private unary<Request, Response>(
    handle: (request: Request) => Promise<Response>,
    admit = this.withLogin,
  ): handleUnaryCall<Request, Response> {
    return ({ request, metadata }, callback) =>
      answer(callback, () => {
        admit(metadata);
        return handle(request);
      });
  }

  private watch(call: ServerDuplexStream<WatchRequest, WatchResponse>): void {
    const end = this.open(call);
    if (end === undefined) return;
    const stream = new WatchStream({
      watches: this.api.watches,
      header: this.api.header,
      write: (response) => call.write(response),
    });
    call.on('data', (request: WatchRequest) => stream.receive(request));
    call.on('drain', () => stream.drained());
    end(() => stream.close());
    call.on('end', () => call.end());
  }

  private keepAlive(call: ServerDuplexStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse>): void {
    const onClose = this.open(call, this.withoutLogin);
    if (onClose === undefined) return;
    let inFlight = 0;
    let isEnding = false;
    const end = (): void => {
      isEnding = true;
      if (inFlight === 0 && !call.writableEnded) call.end();
    };
    call.on('data', (request: LeaseKeepAliveRequest) => {
      if (isEnding) return;
      inFlight += 1;
      this.api.leases.leaseKeepAlive(request).then(
        (response) => {
          call.write(response);
          inFlight -= 1;
          if (isEnding) end();
        },
        (error: unknown) => call.destroy(toStatus(error)),
      );
    });
    call.on('end', end);
    this.keepAliveEnds.add(end);
    onClose(() => this.keepAliveEnds.delete(end));
  }

  private snapshot(call: ServerWritableStream<SnapshotRequest, SnapshotResponse>): void {
    if (this.open(call) === undefined) return;
    // gRPC's type of the call hides that it is a stream of Node.
    const client = call as unknown as Writable;
    pipeline(Readable.from(this.api.maintenance.snapshot()), client, () => undefined);
  }

  /**
   * Checks the start of a stream, and ends it when the leader is lost if the client has asked for this.
   *
   * @returns a function that registers the end, or undefined if the stream was refused
   */
  private open(
    call: ServerDuplexStream<unknown, unknown> | ServerWritableStream<unknown, unknown>,
    admit = this.withLogin,
  ): ((ended: () => void) => void) | undefined {
    call.on('error', () => undefined);
    try {
      admit(call.metadata);
    } catch (error) {
      call.destroy(toStatus(error));
      return undefined;
    }
    if (call.metadata.get('hasleader')[0] === 'true') {
      let leaderlessMs = 0;
      const check = setInterval(() => {
        leaderlessMs = this.api.hasLeader() ? 0 : leaderlessMs + leaderCheckMs;
        if (leaderlessMs >= maxLeaderlessMs) call.destroy(toStatus(new Refusal('no-leader')));
      }, leaderCheckMs).unref();
      call.once('close', () => clearInterval(check));
    }
    return (ended) => void call.once('close', ended);
  }
}

function answer<Response>(callback: sendUnaryData<Response>, handle: () => Promise<Response>): void {
  let response: Promise<Response>;
  try {
    response = handle();
  } catch (error) {
    return callback(toStatus(error));
  }
  response.then(
    (message) => callback(null, message),
    (error: unknown) => callback(toStatus(error)),
  );
}

/**
 * `etcdctl endpoint status --cluster` uses these addresses as the `:authority` of HTTP/2, where Node accepts no
 * scheme.
 */
function withPlainAddresses<Response extends { members: Member[] }>(response: Response): Response {
  const members = response.members.map((member) => ({
    ...member,
    clientURLs: member.clientURLs.map((url) => url.replace(/^\w+:\/\//, '')),
  }));
  return { ...response, members };
}

/** A refusal as a status of gRPC. Any other error is a fault of the store. */
function toStatus(error: unknown): Error & StatusObject {
  const code = error instanceof Refusal ? GrpcStatus[error.status] : GrpcStatus.INTERNAL;
  const details = error instanceof Error ? error.message : String(error);
  return Object.assign(new Error(details), { code, details, metadata: new Metadata() });
}
