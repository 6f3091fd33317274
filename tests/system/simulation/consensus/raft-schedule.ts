import type { Entry, MemberId } from '#protocols/consensus/raft/messages.js';
import { Random } from '../kernel/random.js';
import { describeMemberEvent } from './describe-member-event.js';
import { calmNetwork } from './network.js';
import { drawEnvironment, type RaftEnvironment } from './raft-environment.js';
import { RaftFaults } from './raft-faults.js';
import { RaftProperties, RaftViolation, type RaftProperty } from './raft-properties.js';
import { ReadsAndWrites } from './reads-and-writes.js';
import { SimulatedCluster, type NewRaft } from './simulated-cluster.js';
import type { MemberEvent, SimulatedMember } from './simulated-member.js';

export interface RaftScheduleOptions {
  readonly seed: number;
  /** Whether to record the history. */
  readonly isTold?: boolean;
  /** Faulty implementation, for tests that must find its bug. */
  readonly newRaft?: NewRaft<number> | undefined;
}

export interface RaftScheduleResult {
  readonly violation: { readonly property: RaftProperty; readonly message: string } | undefined;
  readonly committed: number;
  readonly reads: number;
  readonly elections: number;
  readonly history: readonly string[];
}

const streams = { environment: 11, cluster: 12, faults: 13, clients: 14 } as const;
export const raftTimings = { electionTimeoutMs: 150, heartbeatMs: 40, maxInFlight: 4 } as const;
/** After the last fault, a cluster must commit within this time. */
const progressMs = 4_000;

/** Runs a cluster under faults, and then without: it must commit again, and all members must become equal. */
export function runRaftSchedule({ seed, isTold = false, newRaft }: RaftScheduleOptions): RaftScheduleResult {
  const schedule = new RaftSchedule(seed, isTold, newRaft);
  return schedule.run();
}

class RaftSchedule {
  private readonly environment: RaftEnvironment;
  private readonly properties = new RaftProperties<number>();
  private readonly cluster: SimulatedCluster<number>;
  private readonly clients: ReadsAndWrites;
  private readonly faults: RaftFaults;
  private readonly history: string[] = [];
  private elections = 0;

  constructor(
    seed: number,
    private readonly isTold: boolean,
    newRaft: NewRaft<number> | undefined,
  ) {
    this.environment = drawEnvironment(new Random(seed, streams.environment));
    const { voters, electionSpreadMs, maxMessageSize } = this.environment;
    this.cluster = new SimulatedCluster<number>({
      voters,
      random: new Random(seed, streams.cluster),
      raft: { ...raftTimings, electionSpreadMs, maxMessageSize, sizeOf: () => 1 },
      observe: (member, event) => this.observe(member, event),
      newRaft,
    });
    this.clients = new ReadsAndWrites(this.cluster, new Random(seed, streams.clients), this.environment);
    this.faults = new RaftFaults(this.cluster, new Random(seed, streams.faults), this.environment);
  }

  run(): RaftScheduleResult {
    let violation: RaftScheduleResult['violation'];
    try {
      this.runFaulty();
      this.runHealed();
    } catch (error) {
      const property = error instanceof RaftViolation ? error.property : 'core assertions';
      violation = { property, message: error instanceof Error ? error.message : String(error) };
      this.history.push(violation.message);
    }
    const committed = this.properties.committed.length;
    const { elections, history, clients } = this;
    return { violation, committed, reads: clients.completedReads, elections, history };
  }

  private runFaulty(): void {
    this.cluster.network.conditions = this.environment.network;
    this.cluster.startAll();
    this.clients.start();
    this.faults.start();
    this.cluster.time.pass(this.environment.faultyMs);
  }

  private runHealed(): void {
    this.faults.end();
    this.clients.end();
    const { cluster } = this;
    cluster.network.conditions = calmNetwork;
    cluster.network.joinAll();
    let target: { readonly index: number; readonly entry: Entry<number> } | undefined;
    const isEqual = (): boolean => {
      const leader = cluster.leader?.raft;
      if (target === undefined || leader === undefined) return false;
      const { index } = target;
      return leader.members.every(({ id }) => (cluster.members.get(id)?.appliedIndex ?? 0) >= index);
    };
    for (let passedMs = 0; passedMs < progressMs && !isEqual(); passedMs += 100) {
      const before = this.properties.committed.length;
      cluster.startAll();
      cluster.leader?.step({ type: 'propose', commands: [-1 - passedMs] });
      cluster.time.pass(100, isEqual);
      const entry = this.properties.committed.at(-1)?.entry;
      if (target === undefined && this.properties.committed.length > before && entry !== undefined)
        target = { index: this.properties.committed.length - 1, entry };
    }
    if (!isEqual())
      throw new RaftViolation('progress', `no entry reaches all members within ${progressMs} ms`);
  }

  private observe(member: SimulatedMember<number>, event: MemberEvent<number>): void {
    if (this.isTold) this.tell(member.id, event);
    if (event.type === 'became-leader') this.elections += 1;
    this.properties.observe(member, event);
    this.clients.observe(member, event);
    this.faults.observe(member, event);
  }

  private tell(member: MemberId, event: MemberEvent<number>): void {
    const line = describeMemberEvent(event);
    if (line !== undefined)
      this.history.push(`${this.cluster.time.nowMs.toFixed(1).padStart(7)} ms  ${member} ${line}`);
  }
}
