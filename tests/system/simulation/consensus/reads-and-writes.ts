import type { Random } from '../kernel/random.js';
import type { RaftEnvironment } from './raft-environment.js';
import { RaftViolation } from './raft-properties.js';
import type { SimulatedCluster } from './simulated-cluster.js';
import type { MemberEvent, SimulatedMember } from './simulated-member.js';

interface Read {
  readonly member: SimulatedMember<number>;
  /** Entry that the response must contain: an earlier response contained it. */
  readonly mustSee: number;
  /** Known as soon as the cluster has confirmed the read. */
  index: number | undefined;
}

/**
 * Clients that write and read through any member. All writes are in one log, so a read is linearizable if its state
 * contains everything that a completed write or read contained when it began.
 */
export class ReadsAndWrites {
  completedReads = 0;
  private isOver = false;
  private commands = 0;
  private readIds = 0;
  /** Latest entry in any response. */
  private seen = 0;
  private readonly proposals = new Map<number, { readonly member: string; readonly term: number }>();
  private readonly reads = new Map<number, Read>();

  constructor(
    private readonly cluster: SimulatedCluster<number>,
    private readonly random: Random,
    private readonly environment: RaftEnvironment,
  ) {}

  start(): void {
    const { commandEveryMs, readEveryMs } = this.environment;
    this.repeat(commandEveryMs, () => this.write());
    this.repeat(readEveryMs, () => this.read());
  }

  end(): void {
    this.isOver = true;
  }

  observe(member: SimulatedMember<number>, event: MemberEvent<number>): void {
    if (event.type === 'proposed') this.proposals.set(event.index, { member: member.id, term: event.term });
    if (event.type === 'applied') this.applied(member, event.index, event.entry.term);
    if (event.type === 'installed') this.completeReads(member);
    if (event.type === 'read-rejected') this.reads.delete(event.id);
    if (event.type !== 'read-ready') return;
    const read = this.reads.get(event.id);
    if (read === undefined) return;
    read.index = event.index;
    this.complete(event.id, read);
  }

  private repeat(everyMs: number, act: () => void): void {
    this.cluster.time.plan(this.random.between(0, 2 * everyMs), () => {
      if (this.isOver) return;
      act();
      this.repeat(everyMs, act);
    });
  }

  /** Several members may believe that they lead, and the client finds any of them. */
  private write(): void {
    const leaders = [...this.cluster.members.values()].filter(({ raft }) => raft?.role === 'leader');
    const count = this.random.pick([1, 1, 3]);
    const commands = Array.from({ length: count }, () => (this.commands += 1));
    leaders[this.random.below(leaders.length)]?.request({ type: 'propose', commands });
  }

  private read(): void {
    const members = [...this.cluster.members.values()].filter(({ isUp }) => isUp);
    const leaders = members.filter(({ raft }) => raft?.role === 'leader');
    const choices = leaders.length > 0 && this.random.chance(0.7) ? leaders : members;
    const member = choices[this.random.below(choices.length)];
    if (member === undefined) return;
    const id = (this.readIds += 1);
    this.reads.set(id, { member, mustSee: this.seen, index: undefined });
    member.request({ type: 'read', id });
  }

  private applied(member: SimulatedMember<number>, index: number, term: number): void {
    const proposal = this.proposals.get(index);
    // The proposer responds to its client now.
    if (proposal?.member === member.id && proposal.term === term) this.seen = Math.max(this.seen, index);
    this.completeReads(member);
  }

  private completeReads(member: SimulatedMember<number>): void {
    for (const [id, read] of this.reads) if (read.member === member) this.complete(id, read);
  }

  private complete(id: number, { member, mustSee, index }: Read): void {
    const { appliedIndex } = member;
    if (index === undefined || appliedIndex < index) return;
    this.reads.delete(id);
    this.completedReads += 1;
    if (appliedIndex < mustSee)
      throw new RaftViolation(
        'linearizable reads',
        `${member.id} answers with entry ${appliedIndex}, after a client has seen entry ${mustSee}`,
      );
    this.seen = Math.max(this.seen, appliedIndex);
  }
}
