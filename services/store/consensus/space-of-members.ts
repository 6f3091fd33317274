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
      if (content.space.isFull) this.withSpaceAtMs.delete(from);
      else this.withSpaceAtMs.set(from, performance.now());
    });
  }

  /** Call this regularly. */
  tell(): void {
    const { raft, peers, id } = this.member;
    const isFull = this.reserve.isReleased;
    for (const other of raft.members)
      if (other.id !== id) peers.send(other.id, { $case: 'space', space: { isFull } });
    if (!isFull || raft.role !== 'leader') return;
    const successor = raft.members.find(
      (other) =>
        !other.isLearner && performance.now() - (this.withSpaceAtMs.get(other.id) ?? -currentMs) < currentMs,
    );
    if (successor !== undefined) this.member.transferLeadership(successor.id);
  }
}
