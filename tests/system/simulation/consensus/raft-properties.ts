import type { Entry, MemberId, Message } from '#protocols/consensus/raft/messages.js';
import type { DiskWrite } from './simulated-disk.js';
import type { MemberEvent, SimulatedMember } from './simulated-member.js';

/** The first five are those of Figure 3 of the Raft paper. */
export type RaftProperty =
  | 'election safety'
  | 'leader append-only'
  | 'log matching'
  | 'leader completeness'
  | 'state machine safety'
  | 'durable promises'
  | 'linearizable reads'
  | 'progress'
  /** An assertion in the core has failed. */
  | 'core assertions';

/** Thrown by the event that violates a property. */
export class RaftViolation extends Error {
  constructor(
    readonly property: RaftProperty,
    what: string,
  ) {
    super(`${property}: ${what}`);
  }
}

/** What a member has told others, and must still know after a crash. */
interface Promises {
  /** End of its log in memory. */
  lastIndex: number;
  term: number;
  vote: { readonly term: number; readonly to: MemberId } | undefined;
  acknowledged: number;
}

interface Committed<Command> {
  readonly entry: Entry<Command>;
  /** Term of the leader that committed the entry. */
  readonly inTerm: number;
}

const maxTerms = 2 ** 20;

/** Checks the events of all members. Each check needs constant time, so it can follow every change. */
export class RaftProperties<Command> {
  /** Committed entries by their index. */
  readonly committed: Committed<Command>[] = [];
  private readonly leaders = new Map<number, MemberId>();
  /** Each entry with the term of the entry before it, by index and term. */
  private readonly entries = new Map<number, { entry: Entry<Command>; previousTerm: number | undefined }>();
  private readonly promises = new Map<MemberId, Promises>();

  observe(member: SimulatedMember<Command>, event: MemberEvent<Command>): void {
    switch (event.type) {
      case 'started':
        this.promisesOf(member.id).lastIndex = member.raft?.lastIndex ?? 0;
        return;
      case 'became-leader':
        return this.elected(member, event.term);
      case 'persisting':
        return this.changed(member, event.write);
      case 'applied':
        return this.applied(member, event.index, event.entry);
      case 'sent':
        return this.promised(member, event.to, event.message);
      case 'crashed':
        return this.crashed(member);
      default:
        return;
    }
  }

  private elected(member: SimulatedMember<Command>, term: number): void {
    const other = this.leaders.get(term);
    if (other !== undefined)
      throw new RaftViolation('election safety', `${other} and ${member.id} lead in term ${term}`);
    this.leaders.set(term, member.id);
    let index = this.committed.length - 1;
    while (index > 0 && (this.committed[index]?.inTerm ?? 0) >= term) index -= 1;
    const missing = this.committed[index];
    const { raft } = member;
    if (missing === undefined || raft === undefined || index <= raft.snapshot.index) return;
    if (raft.termAt(index) !== missing.entry.term)
      throw new RaftViolation(
        'leader completeness',
        `${member.id} leads in term ${term} without entry ${index}`,
      );
  }

  private changed(member: SimulatedMember<Command>, write: DiskWrite<Command>): void {
    if (write.type !== 'persist') return;
    const { from, entries } = write;
    const promises = this.promisesOf(member.id);
    // A leader may replace entries that are not committed.
    if (from <= promises.acknowledged) promises.acknowledged = from - 1;
    if (from <= promises.lastIndex && member.raft?.role === 'leader')
      throw new RaftViolation('leader append-only', `${member.id} replaces entry ${from} as leader`);
    promises.lastIndex = write.last.index;
    let previousTerm = member.raft?.termAt(from - 1);
    entries.forEach((entry, offset) => {
      const index = from + offset;
      const key = index * maxTerms + entry.term;
      const known = this.entries.get(key);
      if (known === undefined) this.entries.set(key, { entry, previousTerm });
      else if (
        known.entry !== entry ||
        (known.previousTerm ?? previousTerm) !== (previousTerm ?? known.previousTerm)
      )
        throw new RaftViolation('log matching', `there are two entries ${index} of term ${entry.term}`);
      previousTerm = entry.term;
    });
  }

  private applied(member: SimulatedMember<Command>, index: number, entry: Entry<Command>): void {
    const known = this.committed[index];
    if (known === undefined) this.committed[index] = { entry, inTerm: member.raft?.term ?? 0 };
    else if (known.entry !== entry)
      throw new RaftViolation('state machine safety', `${member.id} applies another entry ${index}`);
  }

  private promised(member: SimulatedMember<Command>, to: MemberId, message: Message<Command>): void {
    const promises = this.promisesOf(member.id);
    if (message.type === 'vote' && message.isGranted && !message.isPreVote)
      promises.vote = { term: message.term, to };
    if (message.type === 'vote-request' && !message.isPreVote)
      promises.vote = { term: message.term, to: member.id };
    if (message.type === 'appended') {
      promises.term = Math.max(promises.term, message.term);
      if (message.isMatch && member.raft?.term === message.term)
        promises.acknowledged = Math.max(promises.acknowledged, message.index);
    }
  }

  private crashed(member: SimulatedMember<Command>): void {
    const { term, vote, acknowledged } = this.promisesOf(member.id);
    const disk = member.readDisk();
    const fail = (what: string): never => {
      throw new RaftViolation('durable promises', `${member.id} has forgotten ${what}`);
    };
    if (disk.term < term) fail(`term ${term}`);
    if (vote !== undefined && (disk.term < vote.term || (disk.term === vote.term && disk.vote !== vote.to)))
      fail(`its vote of term ${vote.term}`);
    if (disk.snapshot.index + disk.entries.length < acknowledged) fail(`entry ${acknowledged}`);
  }

  private promisesOf(member: MemberId): Promises {
    let promises = this.promises.get(member);
    if (promises === undefined) {
      promises = { lastIndex: 0, term: 0, vote: undefined, acknowledged: 0 };
      this.promises.set(member, promises);
    }
    return promises;
  }
}
