import {
  Metadata,
  status as GrpcStatus,
  type CallOptions,
  type ClientUnaryCall,
  type ServiceError,
} from '@grpc/grpc-js';
import {
  AuthClient,
  KVClient,
  LeaseClient,
  MaintenanceClient,
  type AuthenticateResponse,
  type DeleteRangeRequest,
  type DeleteRangeResponse,
  type LeaseGrantResponse,
  type LeaseKeepAliveResponse,
  type PutRequest,
  type PutResponse,
  type RangeRequest,
  type RangeResponse,
  type StatusResponse,
  type TxnRequest,
  type TxnResponse,
} from '#generated/store/rpc.js';
import { keepAliveOptions, reconnectOptions } from '../connections/reconnect-options.js';
import { explainStoreError } from './explain-store-error.js';
import { KeepAliveStreams } from './keep-alive-streams.js';
import { channelOf, defaultKeyPrefix, type StoreAccess } from './store-access.js';

/** Outcome of a request. After a timeout it is unknown whether the store has executed it. */
export type StoreResult<Reply> =
  | { readonly outcome: 'success'; readonly reply: Reply }
  | { readonly outcome: 'failure'; readonly error: ServiceError }
  | { readonly outcome: 'timeout' };

export type { StoreAccess };

/** Told once why a member is unusable, until the cause changes or a request succeeds. */
export type TroubleListener = (sentence: string, error: ServiceError) => void;

/** etcd checks a password with bcrypt, which can outlast the request that needs the login. */
const loginMs = 5_000;
/** A refused login is not repeated sooner, since each one costs the server CPU time. */
const refusedLoginMs = 1_000;

/** Connections to one member. They open at the first request. */
class MemberConnection {
  readonly keys: KVClient;
  readonly leases: LeaseClient;
  readonly keepAlives: KeepAliveStreams;
  readonly auth: AuthClient;
  readonly maintenance: MaintenanceClient;
  /** A login in flight, or one that was just refused. */
  login: Promise<StoreResult<AuthenticateResponse>> | undefined;
  trouble: string | undefined;

  constructor(
    readonly url: string,
    tls: StoreAccess['tls'],
  ) {
    const { address, security, options } = channelOf(url, tls);
    this.keys = new KVClient(address, security, { ...reconnectOptions, ...keepAliveOptions, ...options });
    const shared = { channelOverride: this.keys.getChannel() };
    this.leases = new LeaseClient(address, security, shared);
    this.keepAlives = new KeepAliveStreams(this.leases);
    this.auth = new AuthClient(address, security, shared);
    this.maintenance = new MaintenanceClient(address, security, shared);
  }
}

type Unary<Request, Reply> = (
  request: Request,
  metadata: Metadata,
  options: Partial<CallOptions>,
  callback: (error: ServiceError | null, reply: Reply) => void,
) => ClientUnaryCall;

/**
 * Client of the replicated store. It uses etcd's API alone, so that an etcd cluster can replace the store. All
 * requests go to one member, until one of them fails there.
 */
export class StoreClient {
  private readonly members: readonly MemberConnection[];
  private current = 0;
  private isClosed = false;
  /** Valid at all members. */
  private token: string | undefined;
  /** Beginning of this shop's keys. Requests take complete keys. */
  readonly prefix: string;

  constructor(
    private readonly access: StoreAccess,
    private readonly onTrouble?: TroubleListener,
  ) {
    this.prefix = access.prefix ?? defaultKeyPrefix;
    this.members = access.urls.map((url) => new MemberConnection(url, access.tls));
    if (this.members.length === 0) throw new Error('No address of the store is configured');
  }

  range(
    request: Partial<RangeRequest> & { key: Buffer },
    deadlineMs: number,
  ): Promise<StoreResult<RangeResponse>> {
    const full = { ...emptyRange, ...request };
    return this.call((member) => member.keys.range.bind(member.keys), full, deadlineMs);
  }

  put(request: Partial<PutRequest> & { key: Buffer }, deadlineMs: number): Promise<StoreResult<PutResponse>> {
    const full = { ...emptyPut, ...request };
    return this.call((member) => member.keys.put.bind(member.keys), full, deadlineMs);
  }

  delete(key: Buffer, deadlineMs: number): Promise<StoreResult<DeleteRangeResponse>> {
    const request: DeleteRangeRequest = { key, rangeEnd: nothing, prevKv: false };
    return this.call((member) => member.keys.deleteRange.bind(member.keys), request, deadlineMs);
  }

  transact(request: TxnRequest, deadlineMs: number): Promise<StoreResult<TxnResponse>> {
    return this.call((member) => member.keys.txn.bind(member.keys), request, deadlineMs);
  }

  /** @param ttl seconds; etcd makes it at least 2 */
  grant(ttl: number, deadlineMs: number): Promise<StoreResult<LeaseGrantResponse>> {
    const request = { TTL: BigInt(ttl), ID: 0n };
    return this.call((member) => member.leases.leaseGrant.bind(member.leases), request, deadlineMs);
  }

  /** A TTL of 0 in the reply: the lease has ended. */
  keepAlive(ID: bigint, deadlineMs: number): Promise<StoreResult<LeaseKeepAliveResponse>> {
    return this.withLogin<LeaseKeepAliveResponse>(deadlineMs, async (member, metadata, deadline) => {
      const result = await member.keepAlives.renew(ID, metadata, deadline - Date.now());
      return 'reply' in result ? { outcome: 'success', ...result } : this.failed(member, result.error);
    });
  }

  /**
   * Revision of the store, which grows with each change of a key. It renews a lease that does not exist: that is the
   * only request which needs a leader, and which etcd's API accepts on an open stream.
   */
  async revision(deadlineMs: number): Promise<StoreResult<bigint | undefined>> {
    const result = await this.keepAlive(noLease, deadlineMs);
    return result.outcome === 'success' ? { ...result, reply: result.reply.header?.revision } : result;
  }

  status(deadlineMs: number): Promise<StoreResult<StatusResponse>> {
    return this.call((member) => member.maintenance.status.bind(member.maintenance), {}, deadlineMs);
  }

  close(): void {
    this.isClosed = true;
    for (const { keys, keepAlives } of this.members) {
      keepAlives.close();
      keys.close();
    }
  }

  private call<Request, Reply>(
    method: (member: MemberConnection) => Unary<Request, Reply>,
    request: Request,
    deadlineMs: number,
  ): Promise<StoreResult<Reply>> {
    return this.withLogin(
      deadlineMs,
      (member, metadata, deadline) =>
        new Promise((resolve) => {
          method(member)(request, metadata, { deadline }, (error, reply) =>
            resolve(error === null ? { outcome: 'success', reply } : this.failed(member, error)),
          );
        }),
    );
  }

  /** A request with an outdated token was not executed, so it is sent once more after a new login. */
  private async withLogin<Reply>(
    deadlineMs: number,
    send: (member: MemberConnection, metadata: Metadata, deadline: number) => Promise<StoreResult<Reply>>,
  ): Promise<StoreResult<Reply>> {
    const deadline = Date.now() + deadlineMs;
    const member = this.members[this.current] as MemberConnection;
    for (let isRepeated = false; ; isRepeated = true) {
      const metadata = await this.metadata(member, deadline);
      if (!(metadata instanceof Metadata)) return metadata;
      if (this.isClosed) return { outcome: 'timeout' };
      const { token } = this;
      const result = await send(member, metadata, deadline);
      if (result.outcome === 'success') member.trouble = undefined;
      if (result.outcome !== 'failure' || !isOutdatedToken(result.error)) return result;
      if (this.token === token) this.token = undefined;
      if (isRepeated) return result;
    }
  }

  private failed(member: MemberConnection, error: ServiceError): NoSuccess {
    const trouble = explainStoreError(error);
    if (trouble !== member.trouble && !isOutdatedToken(error) && !this.isClosed)
      this.onTrouble?.(`The store (etcd) at ${member.url} ${trouble}.`, error);
    member.trouble = trouble;
    return noResponse.has(error.code) ? this.leave(member) : { outcome: 'failure', error };
  }

  /** The next request goes to another member, since this one did not respond. */
  private leave(member: MemberConnection): NoSuccess {
    if (member === this.members[this.current]) this.current = (this.current + 1) % this.members.length;
    return { outcome: 'timeout' };
  }

  /** @returns the reason if the client cannot log in */
  private async metadata(member: MemberConnection, deadline: number): Promise<Metadata | NoSuccess> {
    const { password } = this.access;
    const metadata = new Metadata();
    if (password === undefined || this.isClosed) return metadata;
    if (this.token !== undefined) {
      metadata.set('token', this.token);
      return metadata;
    }
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<NoSuccess>((resolve) => {
      timer = setTimeout(() => resolve(this.leave(member)), Math.max(0, deadline - Date.now()));
    });
    const result = await Promise.race([(member.login ??= this.logIn(member, password)), late]);
    clearTimeout(timer);
    if (result.outcome !== 'success') return result;
    metadata.set('token', result.reply.token);
    return metadata;
  }

  private async logIn(
    member: MemberConnection,
    password: string,
  ): Promise<StoreResult<AuthenticateResponse>> {
    const request = { name: this.access.user ?? 'root', password };
    const result = await new Promise<StoreResult<AuthenticateResponse>>((resolve) => {
      member.auth.authenticate(request, new Metadata(), { deadline: Date.now() + loginMs }, (error, reply) =>
        resolve(error === null ? { outcome: 'success', reply } : this.failed(member, error)),
      );
    });
    if (result.outcome === 'success') this.token = result.reply.token;
    if (result.outcome === 'failure') setTimeout(() => (member.login = undefined), refusedLoginMs).unref();
    else member.login = undefined;
    return result;
  }
}

/** etcd's tokens expire, and its JWTs also end with any change of a user or a role. */
function isOutdatedToken({ code, details }: ServiceError): boolean {
  return (
    code === GrpcStatus.UNAUTHENTICATED ||
    /invalid auth token|revision (of auth store|in header) is old/.test(details)
  );
}

type NoSuccess = Exclude<StoreResult<never>, { readonly outcome: 'success' }>;

const noResponse: ReadonlySet<GrpcStatus> = new Set([
  GrpcStatus.UNAVAILABLE,
  GrpcStatus.DEADLINE_EXCEEDED,
  GrpcStatus.CANCELLED,
]);

const noLease = 0n;
const nothing = Buffer.alloc(0);
const emptyRange: RangeRequest = {
  key: nothing,
  rangeEnd: nothing,
  limit: 0n,
  revision: 0n,
  sortOrder: 0,
  sortTarget: 0,
  serializable: false,
  keysOnly: false,
  countOnly: false,
  minModRevision: 0n,
  maxModRevision: 0n,
  minCreateRevision: 0n,
  maxCreateRevision: 0n,
};
const emptyPut: PutRequest = {
  key: nothing,
  value: nothing,
  lease: 0n,
  prevKv: false,
  ignoreValue: false,
  ignoreLease: false,
};
