import {
  ChangeRefused,
  type Member,
  type MemberStatus,
  type ProposalOutcome,
  type ReplicatedLog,
  type StateMachine,
} from './replicated-log.js';

const clusterId = 0x1122_3344_5566_7788n;

/** A log in the memory of a single member, for tests: each entry is committed at once. */
export class SingleMemberLog implements ReplicatedLog {
  private index = 0;
  private members: readonly Member[];

  constructor(
    private readonly state: StateMachine,
    private readonly self: Member,
  ) {
    this.members = [self];
  }

  propose(entry: Uint8Array): Promise<ProposalOutcome> {
    this.index += 1;
    return Promise.resolve({ outcome: 'applied', result: this.state.apply(entry, this.index) });
  }

  readBarrier(): Promise<{ outcome: 'ready' }> {
    return Promise.resolve({ outcome: 'ready' });
  }

  status(): MemberStatus {
    const { index, members } = this;
    const { id } = this.self;
    const progress = { term: 1, committedIndex: index, appliedIndex: index };
    return { memberId: id, clusterId, leader: id, ...progress, members };
  }

  /** The only member leads from the start. */
  onLeaderChange(listener: (leader: bigint | undefined, term: number) => void): void {
    queueMicrotask(() => listener(this.self.id, 1));
  }

  /** A new voter would never start, and the two would have no majority. */
  addMember({ peerUrls, isLearner }: Pick<Member, 'peerUrls' | 'isLearner'>): Promise<Member> {
    const addresses = new Set(this.members.flatMap((member) => member.peerUrls));
    if (peerUrls.some((url) => addresses.has(url))) return refuse('peer-urls-exist');
    if (!isLearner) return refuse('unhealthy');
    if (this.members.length > 1) return refuse('too-many-learners');
    const member: Member = { id: this.self.id + 1n, name: '', peerUrls, clientUrls: [], isLearner };
    this.members = [...this.members, member];
    return Promise.resolve(member);
  }

  promoteMember(id: bigint): Promise<void> {
    const member = this.members.find((one) => one.id === id);
    if (member === undefined) return refuse('member-not-found');
    return refuse(member.isLearner ? 'learner-not-ready' : 'not-a-learner');
  }

  removeMember(id: bigint): Promise<void> {
    if (!this.members.some((member) => member.id === id)) return refuse('member-not-found');
    if (id === this.self.id) return refuse('unhealthy');
    this.members = this.members.filter((member) => member.id !== id);
    return Promise.resolve();
  }

  transferLeadership(to: bigint): Promise<void> {
    return to === this.self.id ? Promise.resolve() : refuse('bad-transferee');
  }

  handOver(): Promise<void> {
    return Promise.resolve();
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}

function refuse(reason: ChangeRefused['reason']): Promise<never> {
  return Promise.reject(new ChangeRefused(reason));
}
