import { credentials, Metadata, type ServiceError } from '@grpc/grpc-js';
import { directOptions } from '#service-kit/connections/reconnect-options.js';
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

/** Sends requests about the time of leases to the leader, at its address for clients. */
export class RemoteLeader implements LeaderLeases {
  private client: { readonly address: string; readonly leases: LeaseClient } | undefined;

  constructor(
    private readonly log: ReplicatedLog,
    private readonly password: string | undefined,
  ) {}

  keepAlive(request: LeaseKeepAliveRequest): Promise<LeaseKeepAliveResponse> {
    return new Promise((resolve, reject) => {
      const call = this.find().leaseKeepAlive(this.metadata(), { deadline: Date.now() + deadlineMs });
      call.on('data', (response: LeaseKeepAliveResponse) => {
        resolve(response);
        call.end();
      });
      call.on('error', () => reject(new Refusal('timed-out')));
      call.write(request);
    });
  }

  timeToLive(request: LeaseTimeToLiveRequest): Promise<LeaseTimeToLiveResponse> {
    return new Promise((resolve, reject) => {
      const answer = (error: ServiceError | null, response: LeaseTimeToLiveResponse): void =>
        error === null ? resolve(response) : reject(new Refusal('timed-out'));
      this.find().leaseTimeToLive(request, this.metadata(), { deadline: Date.now() + deadlineMs }, answer);
    });
  }

  close(): void {
    this.client?.leases.close();
  }

  private find(): LeaseClient {
    const { leader, members, memberId } = this.log.status();
    const [url] = members.find(({ id }) => id === leader)?.clientUrls ?? [];
    if (url === undefined || leader === memberId) throw new Refusal('no-leader');
    const address = url.replace(/^\w+:\/\//, '');
    if (this.client?.address !== address) {
      this.close();
      this.client = {
        address,
        leases: new LeaseClient(address, credentials.createInsecure(), directOptions),
      };
    }
    return this.client.leases;
  }

  private metadata(): Metadata {
    const metadata = new Metadata();
    if (this.password !== undefined) metadata.set('token', newToken(this.password));
    return metadata;
  }
}
