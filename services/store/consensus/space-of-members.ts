import type { MemberId } from '#protocols/consensus/raft/messages.js';
import type { RaftMember } from './raft-member.js';
import type { SpaceReserve } from './space-reserve.js';

const currentMs = 2_000;

/** Moves leadership from a member with a full disk to one with space, so that commands succeed again. */
export class SpaceOfMembers {
  /** Time of the latest message of each member that has space. */
  private readonly withSpaceAtMs = new Map<MemberId, number>();

  constructor(
    private readonly member: RaftMember,
    private readonly reserve: SpaceReserve,
  ) {
    member.messageListeners.push((from, content) => {
      if (content.$case !== 'space') return;
      if (content.space.isFull) {
        this.withSpaceAtMs.delete(from);
        if (!reserve.isReleased) member.peers.send(from, { $case: 'space', space: { isFull: false } });
      } else {
        const isNew = !this.hasSpace(from);
        this.withSpaceAtMs.set(from, performance.now());
        if (isNew) this.handOver();
      }
    });
  }

  /** Call this regularly. A member with a full disk tells the others, and those with space respond. */
  tell(): void {
    const { raft, peers, id } = this.member;
    if (!this.reserve.isReleased) return;
    for (const other of raft.members)
      if (other.id !== id) peers.send(other.id, { $case: 'space', space: { isFull: true } });
    this.handOver();
  }

  private handOver(): void {
    const { raft } = this.member;
    if (!this.reserve.isReleased || raft.role !== 'leader') return;
    const successor = raft.members.find((other) => !other.isLearner && this.hasSpace(other.id));
    if (successor !== undefined) this.member.transferLeadership(successor.id);
  }

  private hasSpace(id: MemberId): boolean {
    return performance.now() - (this.withSpaceAtMs.get(id) ?? -currentMs) < currentMs;
  }
}
