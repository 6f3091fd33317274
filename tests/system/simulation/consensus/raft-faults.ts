import type { MemberId } from '#protocols/consensus/raft/messages.js';
import type { Random } from '../kernel/random.js';
import type { Moment, RaftEnvironment } from './raft-environment.js';
import type { SimulatedCluster } from './simulated-cluster.js';
import type { MemberEvent, SimulatedMember } from './simulated-member.js';

/** Faults of a schedule, at random moments and at chosen ones. */
export class RaftFaults {
  private isOver = false;
  private added = 0;

  constructor(
    private readonly cluster: SimulatedCluster<number>,
    private readonly random: Random,
    private readonly environment: RaftEnvironment,
  ) {}

  start(): void {
    this.slowDown(100);
    this.planNext();
    if (this.environment.changesMembers) this.planChange();
  }

  end(): void {
    this.isOver = true;
    this.slowDown(1 / 100);
  }

  private slowDown(factor: number): void {
    const { slowDisk } = this.environment;
    const disk = slowDisk === undefined ? undefined : this.cluster.members.get(slowDisk)?.diskSpeed;
    if (disk === undefined) return;
    disk.minWriteMs *= factor;
    disk.maxWriteMs *= factor;
  }

  observe(member: SimulatedMember<number>, event: MemberEvent<number>): void {
    if (!this.isOver) this.disturbMoment(member, event);
    if (event.type === 'applied') this.takeSnapshot(member);
  }

  private disturbMoment(member: SimulatedMember<number>, event: MemberEvent<number>): void {
    const moment = momentOf(member, event);
    if (moment === undefined) return;
    const { moments, momentCrashes, changesMembers } = this.environment;
    // The current event ends first; nothing else happens in between.
    if (moments.includes(moment) && this.random.chance(momentCrashes))
      this.cluster.time.plan(0, () => this.crash(member));
    if (moment === 'elected' && changesMembers) this.cluster.time.plan(0, () => this.changeMembers());
  }

  private takeSnapshot(member: SimulatedMember<number>): void {
    const { snapshotEvery } = this.environment;
    const { raft, appliedIndex } = member;
    if (snapshotEvery === undefined || raft === undefined) return;
    if (appliedIndex - raft.snapshot.index >= snapshotEvery)
      this.cluster.time.plan(0, () => member.takeSnapshot(this.random.pick([0, 3])));
  }

  private crash(member: SimulatedMember<number>): void {
    if (this.isOver) return;
    member.crash();
    const isShort = this.random.chance(0.7);
    this.cluster.time.plan(this.random.between(1, isShort ? 30 : 600), () => member.start());
  }

  private planNext(): void {
    this.cluster.time.plan(this.random.between(0, 2 * this.environment.faultEveryMs), () => {
      if (this.isOver) return;
      this.disturb();
      this.planNext();
    });
  }

  private disturb(): void {
    const { random, cluster } = this;
    const members = [...cluster.members.values()];
    const leader = random.chance(0.5) ? cluster.leader : undefined;
    const member = leader ?? members[random.below(members.length)];
    if (member === undefined) return;
    switch (random.below(5)) {
      case 0:
        return this.crash(member);
      case 1:
        return member.pause(random.between(10, 500));
      case 2:
        return this.cut(member.id, random.pick([0.5, 1]), random.pick([0.5, 1]));
      case 3:
        return this.cut(member.id, 1, 1);
      case 4:
        for (const other of members) if (random.chance(0.3)) this.crash(other);
    }
  }

  /** Interrupts some directions from and to a member. */
  private cut(member: MemberId, outgoing: number, incoming: number): void {
    const { random, cluster } = this;
    const directions: [MemberId, MemberId][] = [];
    for (const other of cluster.members.keys()) {
      if (other === member) continue;
      if (random.chance(outgoing)) directions.push([member, other]);
      if (random.chance(incoming)) directions.push([other, member]);
    }
    for (const [from, to] of directions) cluster.network.cut(from, to);
    cluster.time.plan(random.between(50, 600), () => {
      for (const [from, to] of directions) cluster.network.join(from, to);
    });
  }

  private planChange(): void {
    this.cluster.time.plan(this.random.between(0, 200), () => {
      if (this.isOver) return;
      this.changeMembers();
      this.planChange();
    });
  }

  private changeMembers(): void {
    const { cluster, random } = this;
    const { leader } = cluster;
    const members = leader?.raft?.members ?? [];
    const learner = members.find(({ isLearner }) => isLearner);
    const any = members[random.below(members.length)];
    if (leader === undefined || any === undefined) return;
    if (random.chance(0.3)) return leader.step({ type: 'transfer-leadership', to: any.id });
    if (learner !== undefined)
      return leader.step({ type: 'change-members', change: { type: 'promote', id: learner.id } });
    if (members.length > 3)
      return leader.step({ type: 'change-members', change: { type: 'remove', id: any.id } });
    const id = `new-${(this.added += 1)}`;
    cluster.addEmpty(id).start();
    leader.step({ type: 'change-members', change: { type: 'add', member: { id, isLearner: true } } });
  }
}

function momentOf(member: SimulatedMember<number>, event: MemberEvent<number>): Moment | undefined {
  if (event.type === 'became-leader') return 'elected';
  if (event.type === 'proposed') return 'proposed';
  if (event.type === 'applied') return member.raft?.role === 'leader' ? 'committed' : undefined;
  if (event.type !== 'sent') return undefined;
  const { message } = event;
  if (message.type === 'vote') return message.isGranted && !message.isPreVote ? 'voted' : undefined;
  const isAcknowledgement = message.type === 'appended' && message.isMatch;
  return isAcknowledgement && message.index > message.previousIndex ? 'acknowledged' : undefined;
}
