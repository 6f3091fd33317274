import { credentials, Metadata, type ServiceError } from '@grpc/grpc-js';
import { directOptions } from '#service-kit/connections/reconnect-options.js';
import { KeepAliveStreams } from '#service-kit/store/keep-alive-streams.js';
import type { ReplicatedLog } from '../consensus/replicated-log.js';
import {
  LeaseClient,
  type LeaseKeepAliveRequest,
  type LeaseKeepAliveResponse,
  type LeaseTimeToLiveRequest,
  type LeaseTimeToLiveResponse,
} from '#generated/store/rpc.js';
import { newToken } from '../domain/access.js';
import type { LeaderLeases } from '../domain/lease-requests.js';
import { Refusal } from '../domain/refusals.js';

const deadlineMs = 2_000;

interface LeaderClient {
  readonly address: string;
  readonly leases: LeaseClient;
  readonly keepAlives: KeepAliveStreams;
}

/** Sends requests about the time of leases to the leader, at its address for clients. */
export class RemoteLeader implements LeaderLeases {
  private client: LeaderClient | undefined;

  constructor(
    private readonly log: ReplicatedLog,
    private readonly password: string | undefined,
  ) {}

  async keepAlive({ ID }: LeaseKeepAliveRequest): Promise<LeaseKeepAliveResponse> {
    const result = await this.find().keepAlives.renew(ID, this.metadata(), deadlineMs);
    if ('error' in result) throw new Refusal('timed-out');
    return result.reply;
  }

  timeToLive(request: LeaseTimeToLiveRequest): Promise<LeaseTimeToLiveResponse> {
    return new Promise((resolve, reject) => {
      const answer = (error: ServiceError | null, response: LeaseTimeToLiveResponse): void =>
        error === null ? resolve(response) : reject(new Refusal('timed-out'));
      this.find().leases.leaseTimeToLive(
        request,
        this.metadata(),
        { deadline: Date.now() + deadlineMs },
        answer,
      );
    });
  }

  close(): void {
    this.client?.keepAlives.close();
    this.client?.leases.close();
  }

  private find(): LeaderClient {
    const { leader, members, memberId } = this.log.status();
    const [url] = members.find(({ id }) => id === leader)?.clientUrls ?? [];
    if (url === undefined || leader === memberId) throw new Refusal('no-leader');
    const address = url.replace(/^\w+:\/\//, '');
    if (this.client?.address !== address) {
      this.close();
      const leases = new LeaseClient(address, credentials.createInsecure(), directOptions);
      this.client = { address, leases, keepAlives: new KeepAliveStreams(leases) };
    }
    return this.client;
  }

  private metadata(): Metadata {
    const metadata = new Metadata();
    if (this.password !== undefined) metadata.set('token', newToken(this.password));
    return metadata;
  }
}
