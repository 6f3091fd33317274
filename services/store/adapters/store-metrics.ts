import { Counter, Gauge, Histogram, Registry } from 'prom-client';
import type { ReplicatedLog } from '../consensus/replicated-log.js';

/** Seconds, from a fast SSD to a hung disk. */
const fsyncBuckets = [0.0002, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5];

/** Durations from which the recent p99 is taken. */
const maxRecent = 1_000;

/** Metrics of a member, with names by the conventions of Prometheus. */
export class StoreMetrics {
  private readonly registry = new Registry();
  private readonly recentFsyncs: number[] = [];
  private readonly fsync = new Histogram({
    name: 'wal_fsync_seconds',
    help: 'Writes to the log until they were on disk',
    buckets: fsyncBuckets,
    registers: [this.registry],
  });
  private readonly leaderChanges = this.newCounter(
    'raft_leader_changes_total',
    'Leaders that this member has seen',
  );
  private readonly proposalsFailed = this.newCounter(
    'proposals_failed_total',
    'Requests that the members did not agree on, by reason',
    ['reason'],
  );

  constructor(name: string) {
    this.registry.setDefaultLabels({ service: 'store', process: name });
  }

  /** Takes the state of the log whenever the metrics are read. */
  follow(log: ReplicatedLog): void {
    const gauge = (name: string, help: string, read: () => number): void => {
      const collected: Gauge = new Gauge({
        name,
        help,
        registers: [this.registry],
        collect: () => collected.set(read()),
      });
    };
    gauge('raft_term', 'Current term', () => log.status().term);
    gauge('raft_commit_index', 'Last entry that a majority has on disk', () => log.status().committedIndex);
    gauge('raft_applied_index', 'Last entry in the state of this member', () => log.status().appliedIndex);
    gauge('raft_is_leader', '1 for the leader, else 0', () =>
      Number(log.status().leader === log.status().memberId),
    );
    log.onLeaderChange((leader) => {
      if (leader !== undefined) this.leaderChanges.inc();
    });
  }

  wrote(seconds: number): void {
    this.fsync.observe(seconds);
    this.recentFsyncs.push(seconds);
    if (this.recentFsyncs.length > maxRecent) this.recentFsyncs.shift();
  }

  failed(reason: string): void {
    this.proposalsFailed.inc({ reason });
  }

  /** Of the last 1,000 writes; undefined before the first. */
  get fsyncP99Ms(): number | undefined {
    const sorted = [...this.recentFsyncs].sort((left, right) => left - right);
    const value = sorted[Math.ceil(sorted.length * 0.99) - 1];
    return value === undefined ? undefined : value * 1_000;
  }

  text(): Promise<string> {
    return this.registry.metrics();
  }

  private newCounter<Label extends string>(
    name: string,
    help: string,
    labelNames: Label[] = [],
  ): Counter<Label> {
    return new Counter({ name, help, labelNames, registers: [this.registry] });
  }
}
