/** State that all members build from the log. The same entries must give the same state on every member. */
export interface StateMachine {
  /** Applies a committed entry. The result goes to the proposer, if it is on this member. */
  apply(entry: Uint8Array, index: number): unknown;
  /**
   * The state at the moment of the call, in small parts. The caller asks for each part in a later turn of the event loop,
   * while the state changes.
   */
  snapshot(): Iterable<Uint8Array>;
  restore(snapshot: Uint8Array): void;
}

export type ProposalOutcome =
  | { readonly outcome: 'applied'; readonly result: unknown }
  /** Certainly without effect: no leader, queue full. */
  | { readonly outcome: 'rejected'; readonly reason: string }
  /** The third state: the entry may still be committed. It is never proposed again by the server. */
  | { readonly outcome: 'unknown' };

export interface Member {
  readonly id: bigint;
  /** Empty until the member has started. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  /** A learner receives the log, and has no vote. */
  readonly isLearner: boolean;
}

export interface MemberStatus {
  readonly memberId: bigint;
  readonly clusterId: bigint;
  readonly leader: bigint | undefined;
  readonly term: number;
  readonly committedIndex: number;
  readonly appliedIndex: number;
  readonly members: readonly Member[];
}

/** Why the members did not change. */
export type RefusalReason =
  | 'member-not-found'
  | 'peer-urls-exist'
  | 'not-a-learner'
  | 'learner-not-ready'
  | 'too-many-learners'
  /** Without the change's target, too few members would be healthy. */
  | 'unhealthy'
  | 'no-leader'
  | 'not-leader'
  | 'bad-transferee'
  /** The outcome is unknown: the change may still happen. */
  | 'timeout';

export class ChangeRefused extends Error {
  constructor(readonly reason: RefusalReason) {
    super(`The members did not change: ${reason}`);
  }
}

export interface ReplicatedLog {
  /** Works on every member: a follower forwards to the leader. */
  propose(entry: Uint8Array, options?: { readonly deadlineMs?: number }): Promise<ProposalOutcome>;
  /**
   * Resolves when this member's state has everything that was committed before the call: then a local read is
   * linearizable.
   */
  readBarrier(options?: {
    readonly deadlineMs?: number;
  }): Promise<{ readonly outcome: 'ready' | 'rejected' | 'unknown' }>;
  status(): MemberStatus;
  onLeaderChange(listener: (leader: bigint | undefined, term: number) => void): void;
  /** This and the next three calls throw `ChangeRefused`. */
  addMember(member: { readonly peerUrls: readonly string[]; readonly isLearner: boolean }): Promise<Member>;
  promoteMember(id: bigint): Promise<void>;
  removeMember(id: bigint): Promise<void>;
  transferLeadership(to: bigint): Promise<void>;
  /** Before a planned stop: lets another member lead, so that nothing waits for an election. */
  handOver(): Promise<void>;
  close(): Promise<void>;
}
