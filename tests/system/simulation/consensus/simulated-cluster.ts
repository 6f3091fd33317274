import type { Member, MemberId, SnapshotEnd } from '#protocols/consensus/raft/messages.js';
import { Raft, type Disk, type RaftOptions } from '#protocols/consensus/raft/raft.js';
import type { Random } from '../kernel/random.js';
import { SimulatedNetwork } from './network.js';
import { SimulatedMember, type MemberEvent } from './simulated-member.js';
import { VirtualTime } from './virtual-time.js';

export type NewRaft<Command> = (options: RaftOptions<Command>, disk: Disk<Command>) => Raft<Command>;

export interface ClusterOptions<Command> {
  readonly voters: readonly MemberId[];
  readonly random: Random;
  readonly raft: Omit<RaftOptions<Command>, 'id'>;
  /** Called after each event of a member. */
  readonly observe: (member: SimulatedMember<Command>, event: MemberEvent<Command>) => void;
  /** Faulty implementation, for tests that must find its bug. */
  readonly newRaft?: NewRaft<Command> | undefined;
}

/** Members of a Raft cluster in virtual time. Faults and commands can come at any time, in any order. */
export class SimulatedCluster<Command> {
  readonly time = new VirtualTime();
  readonly network: SimulatedNetwork;
  readonly members = new Map<MemberId, SimulatedMember<Command>>();

  constructor(private readonly options: ClusterOptions<Command>) {
    this.network = new SimulatedNetwork(this.time, options.random);
    const members = options.voters.map((id): Member => ({ id, isLearner: false }));
    for (const id of options.voters) this.add(id, { index: 0, term: 0, members });
  }

  /** A member with an empty disk. It waits until a leader adds it. */
  addEmpty(id: MemberId): SimulatedMember<Command> {
    return this.add(id, { index: 0, term: 0, members: [] });
  }

  startAll(): void {
    for (const member of this.members.values()) member.start();
  }

  /** The leader with the highest term: others may not know yet that they were replaced. */
  get leader(): SimulatedMember<Command> | undefined {
    let leader: SimulatedMember<Command> | undefined;
    for (const member of this.members.values()) {
      const { raft } = member;
      if (raft?.role === 'leader' && raft.term > (leader?.raft?.term ?? 0)) leader = member;
    }
    return leader;
  }

  private add(id: MemberId, first: SnapshotEnd): SimulatedMember<Command> {
    const { random, raft, observe, newRaft } = this.options;
    const member = new SimulatedMember<Command>({ ...raft, id }, first, {
      time: this.time,
      network: this.network,
      random,
      newRaft: newRaft ?? ((options, disk) => new Raft(options, disk)),
      memberOf: (other) => this.members.get(other),
      observe,
    });
    this.members.set(id, member);
    return member;
  }
}
