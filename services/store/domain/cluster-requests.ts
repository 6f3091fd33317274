import type { ReplicatedLog } from '../consensus/replicated-log.js';
import type {
  Member,
  MemberAddRequest,
  MemberAddResponse,
  MemberListResponse,
  MemberPromoteRequest,
  MemberPromoteResponse,
  MemberRemoveRequest,
  MemberRemoveResponse,
  ResponseHeader,
} from '#generated/store/rpc.js';
import { changed, type Agreement } from './agreement.js';
import { Refusal } from './refusals.js';

/** The list of members and its changes. */
export class ClusterRequests {
  constructor(
    private readonly log: ReplicatedLog,
    private readonly agreement: Agreement,
  ) {}

  memberList(): Promise<MemberListResponse> {
    return Promise.resolve(this.response());
  }

  async memberAdd({ peerURLs, isLearner }: MemberAddRequest): Promise<MemberAddResponse> {
    if (peerURLs.length === 0 || !peerURLs.every(isPeerUrl)) throw new Refusal('bad-urls');
    const added = await changed(this.log.addMember({ peerUrls: peerURLs, isLearner }));
    return { ...this.response(), member: toMessage(added) };
  }

  async memberRemove({ ID }: MemberRemoveRequest): Promise<MemberRemoveResponse> {
    await changed(this.log.removeMember(ID));
    return this.response();
  }

  async memberPromote({ ID }: MemberPromoteRequest): Promise<MemberPromoteResponse> {
    await changed(this.log.promoteMember(ID));
    return this.response();
  }

  /** As in etcd, the header has no revision. */
  private response(): { header: ResponseHeader; members: Member[] } {
    const header = { ...this.agreement.header(), revision: 0n };
    return { header, members: this.log.status().members.map(toMessage) };
  }
}

/** Only a scheme, a host and a port are allowed. */
function isPeerUrl(text: string): boolean {
  return /^https?:\/\/[^/:\s]+:\d{1,5}$/.test(text);
}

function toMessage(member: ReturnType<ReplicatedLog['status']>['members'][number]): Member {
  const { id, name, peerUrls, clientUrls, isLearner } = member;
  return { ID: id, name, peerURLs: [...peerUrls], clientURLs: [...clientUrls], isLearner };
}
