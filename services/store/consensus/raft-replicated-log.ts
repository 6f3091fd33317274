import { randomBytes } from 'node:crypto';
import { setTimeout as wait } from 'node:timers/promises';
import type {
  ForwardRequest,
  ForwardResponse,
  PeerMessage,
} from '#generated/tristate/consensus/v1/consensus.js';
import type {
  Member as RaftMemberRecord,
  MemberChange,
  MemberId,
  Position,
} from '#protocols/consensus/raft/messages.js';
import { asBuffer, decodeChange, detailsOf, encodeChange } from './codec.js';
import type { RaftMember } from './raft-member.js';
import {
  ChangeRefused,
  type Member,
  type MemberStatus,
  type ProposalOutcome,
  type RefusalReason,
  type ReplicatedLog,
} from './replicated-log.js';

/** Place in the leader's log, or the reason of a rejection. */
type Answer = Position | string;
/** The outcome is awaited from the moment at which the place is known: the entry may be applied in the same turn. */
type Placed = { readonly outcome: Promise<ProposalOutcome> } | { readonly rejection: string } | 'unknown';

const defaultDeadlineMs = 5_000;
const retryAfterMs = 20;
const handOverMs = 500;
const maxWaiting = 10_000;

/** Rejections after which the same proposal may succeed: it had no effect, and there will be another leader. */
const passing = new Set<string>(['not the leader', 'leadership is being transferred']);

const refusals: Readonly<Record<string, RefusalReason>> = {
  'unknown member': 'member-not-found',
  'not a learner': 'not-a-learner',
  'the learner is behind the leader': 'learner-not-ready',
  'the last voter cannot leave': 'unhealthy',
};

/** Proposals, reads and changes of members on any member of a Raft cluster. A follower asks the leader. */
export class RaftReplicatedLog implements ReplicatedLog {
  private readonly forwarded = new Map<number, (placed: Placed) => void>();
  private lastForward = Math.floor(Math.random() * 2 ** 30) * 2 ** 20;
  private batch: { readonly entry: Uint8Array; readonly answered: (answer: Answer) => void }[] = [];

  constructor(
    private readonly member: RaftMember,
    private readonly closed: () => Promise<void>,
  ) {
    member.messageListeners.push((from, content) => this.receive(from, content));
    // An old leader may have appended a forwarded entry, and its response is lost.
    member.onLeaderChange(() => this.endForwards());
  }

  async propose(entry: Uint8Array, { deadlineMs = defaultDeadlineMs } = {}): Promise<ProposalOutcome> {
    if (this.member.entries.size + this.batch.length >= maxWaiting)
      return { outcome: 'rejected', reason: 'too many proposals are waiting' };
    return this.untilPlaced(deadlineMs, () =>
      this.isLeader
        ? new Promise((resolve) => this.appendLocally(entry, (answer) => resolve(this.awaitAnswer(answer))))
        : this.forward({ $case: 'command', command: asBuffer(entry) }),
    );
  }

  async readBarrier({ deadlineMs = defaultDeadlineMs } = {}): Promise<{ outcome: 'ready' | 'rejected' }> {
    const endsAtMs = performance.now() + deadlineMs;
    while (performance.now() < endsAtMs) {
      const answer = await before(endsAtMs, this.member.barriers.wait(), 'rejected' as const);
      if (answer === 'ready') return { outcome: 'ready' };
      await wait(retryAfterMs);
    }
    return { outcome: 'rejected' };
  }

  status(): MemberStatus {
    const { id, clusterId, raft, appliedIndex } = this.member;
    return {
      memberId: toNumber(id),
      clusterId: toNumber(clusterId),
      leader: raft.leader === undefined ? undefined : toNumber(raft.leader),
      term: raft.term,
      committedIndex: raft.committedIndex,
      appliedIndex,
      members: raft.members.map(describe),
    };
  }

  onLeaderChange(listener: (leader: bigint | undefined, term: number) => void): void {
    this.member.onLeaderChange((leader, term) =>
      listener(leader === undefined ? undefined : toNumber(leader), term),
    );
  }

  async addMember({ peerUrls, isLearner }: Pick<Member, 'peerUrls' | 'isLearner'>): Promise<Member> {
    const known = new Set(this.member.raft.members.flatMap((member) => detailsOf(member).peerUrls));
    if (peerUrls.some((url) => known.has(url))) throw new ChangeRefused('peer-urls-exist');
    const details = { name: '', peerUrls, clientUrls: [] };
    const member: RaftMemberRecord = { id: newMemberId(), isLearner, details };
    await this.change({ type: 'add', member });
    return describe(member);
  }

  async promoteMember(id: bigint): Promise<void> {
    await this.change({ type: 'promote', id: toText(id) });
  }

  async removeMember(id: bigint): Promise<void> {
    await this.change({ type: 'remove', id: toText(id) });
  }

  /** Resolves when the other member leads. */
  async transferLeadership(to: bigint): Promise<void> {
    if (!this.isLeader) throw new ChangeRefused('not-leader');
    const target = toText(to);
    const { raft, id } = this.member;
    const member = raft.members.find((one) => one.id === target);
    if (member === undefined || member.isLearner) throw new ChangeRefused('bad-transferee');
    if (target === id) return;
    this.member.transferLeadership(target);
    const endsAtMs = performance.now() + defaultDeadlineMs;
    while (raft.leader !== target) {
      if (performance.now() > endsAtMs) throw new ChangeRefused('timeout');
      await wait(retryAfterMs);
    }
  }

  async handOver(): Promise<void> {
    const { raft, id, heardAtMs } = this.member;
    const heard = (member: RaftMemberRecord): number => heardAtMs.get(member.id) ?? 0;
    const voters = raft.members.filter((member) => member.id !== id && !member.isLearner);
    const [successor] = voters.sort((one, other) => heard(other) - heard(one));
    if (!this.isLeader || successor === undefined) return;
    this.member.transferLeadership(successor.id);
    // The others may be stopping as well.
    const endsAtMs = performance.now() + handOverMs;
    while (raft.leader !== successor.id && performance.now() < endsAtMs) await wait(retryAfterMs);
  }

  async change(change: MemberChange): Promise<void> {
    const outcome = await this.untilPlaced(defaultDeadlineMs, () =>
      this.isLeader
        ? Promise.resolve(this.awaitAnswer(this.member.propose({ type: 'change-members', change })))
        : this.forward({ $case: 'change', change: encodeChange(change) }),
    );
    if (outcome.outcome === 'unknown') throw new ChangeRefused('timeout');
    if (outcome.outcome === 'rejected') throw new ChangeRefused(refusals[outcome.reason] ?? 'no-leader');
  }

  async close(): Promise<void> {
    for (const resolve of this.forwarded.values()) resolve('unknown');
    await this.closed();
  }

  private get isLeader(): boolean {
    return this.member.raft.role === 'leader';
  }

  /** Repeats a proposal only while it certainly had no effect. */
  private async untilPlaced(deadlineMs: number, attempt: () => Promise<Placed>): Promise<ProposalOutcome> {
    const endsAtMs = performance.now() + deadlineMs;
    for (;;) {
      const placed = await before(endsAtMs, attempt(), 'unknown' as const);
      if (placed === 'unknown') return { outcome: 'unknown' };
      if ('outcome' in placed) return before(endsAtMs, placed.outcome, { outcome: 'unknown' } as const);
      const { rejection } = placed;
      if (!passing.has(rejection)) return { outcome: 'rejected', reason: rejection };
      if (performance.now() + retryAfterMs > endsAtMs)
        return { outcome: 'rejected', reason: 'there is no leader' };
      await wait(retryAfterMs);
    }
  }

  private awaitAnswer(answer: Answer): Placed {
    if (typeof answer === 'string') return { rejection: answer };
    // The entry was applied before its place was known here, and the result is gone.
    if (answer.index <= this.member.appliedIndex) return 'unknown';
    return { outcome: this.member.entries.wait(answer) };
  }

  /** All entries of one turn of the event loop are one proposal, so they share messages and a write. */
  private appendLocally(entry: Uint8Array, answered: (answer: Answer) => void): void {
    this.batch.push({ entry, answered });
    if (this.batch.length === 1) setImmediate(() => this.appendBatch());
  }

  private appendBatch(): void {
    const batch = this.batch;
    this.batch = [];
    const answer = this.member.propose({ type: 'propose', commands: batch.map(({ entry }) => entry) });
    batch.forEach(({ answered }, offset) =>
      answered(typeof answer === 'string' ? answer : { ...answer, index: answer.index + offset }),
    );
  }

  private forward(proposal: ForwardRequest['proposal']): Promise<Placed> {
    const { leader } = this.member.raft;
    if (leader === undefined) return Promise.resolve({ rejection: 'not the leader' });
    const id = (this.lastForward += 1);
    const sent = this.member.peers.send(leader, {
      $case: 'forwardRequest',
      forwardRequest: { id, proposal },
    });
    if (sent === 'unreachable') return Promise.resolve({ rejection: 'not the leader' });
    return new Promise((resolve) => this.forwarded.set(id, resolve));
  }

  private endForwards(): void {
    for (const resolve of this.forwarded.values()) resolve('unknown');
    this.forwarded.clear();
  }

  private receive(from: MemberId, content: NonNullable<PeerMessage['content']>): void {
    if (content.$case === 'forwardResponse') this.receiveResponse(content.forwardResponse);
    if (content.$case === 'forwardRequest') this.answerForward(from, content.forwardRequest);
  }

  private answerForward(from: MemberId, { id, proposal }: ForwardRequest): void {
    const respond = (answer: Answer): void => {
      const forwardResponse =
        typeof answer === 'string'
          ? { id, position: undefined, rejection: answer }
          : { id, position: answer, rejection: '' };
      this.member.peers.send(from, { $case: 'forwardResponse', forwardResponse });
    };
    if (proposal?.$case === 'command') return this.appendLocally(proposal.command, respond);
    const change = proposal === undefined ? undefined : decodeChange(proposal.change);
    if (change !== undefined) respond(this.member.propose({ type: 'change-members', change }));
  }

  private receiveResponse({ id, position, rejection }: ForwardResponse): void {
    const resolve = this.forwarded.get(id);
    this.forwarded.delete(id);
    resolve?.(this.awaitAnswer(position ?? rejection));
  }
}

export function newMemberId(): MemberId {
  return randomBytes(8).toString('hex');
}

function toNumber(id: string): bigint {
  return BigInt(`0x${id}`);
}

function toText(id: bigint): MemberId {
  return id.toString(16).padStart(16, '0');
}

function describe(member: RaftMemberRecord): Member {
  const { name, peerUrls, clientUrls } = detailsOf(member);
  return { id: toNumber(member.id), name, peerUrls, clientUrls, isLearner: member.isLearner };
}

/** The value of the promise, or `late` after the deadline. */
function before<Value, Late>(endsAtMs: number, promise: Promise<Value>, late: Late): Promise<Value | Late> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => resolve(late), Math.max(0, endsAtMs - performance.now()));
    promise.then(
      (value) => {
        clearTimeout(timer);
        resolve(value);
      },
      (error: unknown) => {
        clearTimeout(timer);
        reject(error instanceof Error ? error : new Error(String(error)));
      },
    );
  });
}
