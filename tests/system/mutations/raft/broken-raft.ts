import type { Append, Effect, Entry, Event } from '#protocols/consensus/raft/messages.js';
import { Raft } from '#protocols/consensus/raft/raft.js';

/** Known bugs of real implementations, each as a change of one rule. */

export class VotesForOldLog extends Raft<number> {
  protected override isUpToDate(): boolean {
    return true;
  }
}

export class RemovesNewerEntries extends Raft<number> {
  protected override addEntries(previousIndex: number, entries: readonly Entry<number>[]): void {
    if (previousIndex < this.lastIndex) this.removeFrom(previousIndex + 1);
    super.addEntries(previousIndex, entries);
  }
}

export class RespondsBeforeItsDisk extends Raft<number> {
  override step(event: Event<number>): readonly Effect<number>[] {
    return super.step(event).map((effect) => (effect.type === 'send' ? { ...effect, after: 'now' } : effect));
  }
}

export class HalfIsAMajority extends Raft<number> {
  protected override isMajority(count: number): boolean {
    return count >= this.members.filter(({ isLearner }) => !isLearner).length / 2;
  }
}

export class ReadsBeforeItsFirstCommit extends Raft<number> {
  protected override mayAnswerReads(): boolean {
    return true;
  }
}

export class ReadsWithoutQuorum extends Raft<number> {
  protected override latestConfirmedRound(): number {
    return this.round;
  }
}

export class CountsItsOwnCopyEarly extends Raft<number> {
  protected override copiedTo(member: string): number {
    return member === this.id ? this.lastIndex : super.copiedTo(member);
  }
}

export class OldHeartbeatConfirmsRead extends Raft<number> {
  protected override confirmedBy(): number {
    return this.round;
  }
}

export class CommitsBehindComparedEntries extends Raft<number> {
  protected override committableBy({ committed }: Append<number>): number {
    return Math.min(committed, this.lastIndex);
  }
}

export class ForgetsItsVote extends Raft<number> {
  override step(event: Event<number>): readonly Effect<number>[] {
    return super
      .step(event)
      .map((effect) => (effect.type === 'persist' ? { ...effect, vote: undefined } : effect));
  }
}

export class AcknowledgesItsLastEntry extends Raft<number> {
  protected override acknowledgedIndex(): number {
    return this.lastIndex;
  }
}

export class CountsOldVotes extends Raft<number> {
  protected override isVoteOfThisElection(): boolean {
    return true;
  }
}

export class CommitsOldTermsByCounting extends Raft<number> {
  protected override mayCommit(): boolean {
    return true;
  }
}

export class ChangesMembersTooEarly extends Raft<number> {
  protected override mayChangeMembers(): boolean {
    return true;
  }
}

export class OldTermConfirmsRead extends Raft<number> {
  override step(event: Event<number>): readonly Effect<number>[] {
    const message = event.type === 'message' ? event.message : undefined;
    if (message?.type !== 'append' || message.term >= this.term) return super.step(event);
    return super.step(event).map((effect) => {
      if (effect.type !== 'send' || effect.message.type !== 'appended') return effect;
      return { ...effect, message: { ...effect.message, round: message.round } };
    });
  }
}
