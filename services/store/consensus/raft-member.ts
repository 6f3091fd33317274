import type { PeerMessage } from '#generated/tristate/consensus/v1/consensus.js';
import { assertNever } from '#protocols/assert.js';
import type {
  Effect,
  Entry,
  Event,
  InstallSnapshot,
  Member,
  MemberChange,
  MemberId,
  Message,
  Position,
  SnapshotEnd,
} from '#protocols/consensus/raft/messages.js';
import { Raft } from '#protocols/consensus/raft/raft.js';
import type { Logger } from '#service-kit/logging/logger.js';
import { AwaitedEntries } from './awaited-entries.js';
import { decodeMessage, decodeSnapshotEnd, encodeEntry, encodeMessage, encodeSnapshotEnd } from './codec.js';
import { DiskQueue } from './disk-queue.js';
import { PeerClients } from './peer-clients.js';
import type { PeerSecret } from './peer-secret.js';
import type { PeerRecipient, ReceivedSnapshot } from './peer-server.js';
import { ReadBarriers } from './read-barriers.js';
import type { StateMachine } from './replicated-log.js';
import { entriesAfter, type Snapshot, type SnapshotFiles } from './snapshot-files.js';
import type { SpaceReserve } from './space-reserve.js';
import { Timers } from './timers.js';
import type { RecoveredLog, WriteAheadLog } from './write-ahead-log.js';

export interface RaftMemberOptions {
  readonly id: MemberId;
  /** Addresses of the members by name, where the options of this process name them. */
  readonly configured: ReadonlyMap<string, string>;
  readonly secret: PeerSecret;
  readonly electionTimeoutMs: number;
  readonly state: StateMachine;
  readonly snapshot: Snapshot;
  readonly recovered: RecoveredLog;
  readonly log: WriteAheadLog;
  readonly snapshots: SnapshotFiles;
  readonly reserve: SpaceReserve;
  readonly logger: Logger;
  /** The process cannot continue: its disk has failed, or the cluster has removed it. */
  readonly failed: (error: Error) => void;
  readonly measuredWrite: (seconds: number) => void;
}

export type Proposal =
  | { readonly type: 'propose'; readonly commands: readonly Uint8Array[] }
  | { readonly type: 'change-members'; readonly change: MemberChange };

/** Reason of a rejection while the leader's disk is full, and no other member with space can lead. */
export const noSpace = 'no space is left on the disks';

const maxMessageBytes = 1024 * 1024;
const entryOverheadBytes = 16;
const maxInFlight = 16;
/** Log that makes a new snapshot worthwhile. */
const snapshotAfterBytes = 24 * 1024 * 1024;
/** Entries that remain in memory after a snapshot, for members that are a little behind. */
const keptBytes = 4 * 1024 * 1024;

/** Executes the effects of the Raft core: log and snapshots on disk, messages, timers, and the state machine. */
export class RaftMember implements PeerRecipient {
  readonly raft: Raft<Uint8Array>;
  readonly entries = new AwaitedEntries();
  readonly barriers: ReadBarriers;
  readonly peers: PeerClients;
  readonly clusterId: string;
  readonly disk: DiskQueue;
  /** Time of the last message of each member. */
  readonly heardAtMs = new Map<MemberId, number>();
  appliedIndex: number;
  /** For messages between the runtimes, which the core does not know. */
  readonly messageListeners: ((from: MemberId, content: NonNullable<PeerMessage['content']>) => void)[] = [];
  private readonly leaderListeners: ((leader: MemberId | undefined, term: number) => void)[] = [];
  private readonly timers: Timers;
  private answer: Position | string = 'not the leader';
  private connected: readonly Member[] = [];
  private bytesSinceSnapshot = 0;
  private isTakingSnapshot = false;
  private latestSnapshotIndex: number;
  private received: ReceivedSnapshot | undefined;
  private isClosed = false;

  constructor(private readonly options: RaftMemberOptions) {
    const { id, electionTimeoutMs, snapshot, recovered, log, snapshots, reserve, logger, failed } = options;
    this.clusterId = snapshot.clusterId;
    this.latestSnapshotIndex = snapshot.end.index;
    this.appliedIndex = snapshot.end.index;
    if (snapshot.end.index > 0) options.state.restore(snapshot.state);
    const timings = {
      electionTimeoutMs,
      electionSpreadMs: electionTimeoutMs,
      heartbeatMs: electionTimeoutMs / 3,
    };
    const sizeOf = (command: Uint8Array): number => command.length + entryOverheadBytes;
    this.raft = new Raft(
      { id, ...timings, maxMessageSize: maxMessageBytes, sizeOf, maxInFlight },
      {
        term: recovered.term,
        vote: recovered.vote,
        snapshot: snapshot.end,
        entries: entriesAfter(snapshot, recovered),
      },
    );
    this.barriers = new ReadBarriers((read) => this.step({ type: 'read', id: read }), electionTimeoutMs);
    this.timers = new Timers((timer, round) => this.step({ type: 'timer', timer, round }));
    this.peers = new PeerClients(id, snapshot.clusterId, options.configured, options.secret, logger, (by) =>
      failed(new Error(`The cluster has removed this member, says ${by}`)),
    );
    this.disk = new DiskQueue(log, snapshots, reserve, electionTimeoutMs, {
      persisted: (term, last) => this.step({ type: 'persisted', term, last }),
      stalled: () => this.step({ type: 'disk-stalled' }),
      failed: (error) => failed(error instanceof Error ? error : new Error(String(error))),
      measured: options.measuredWrite,
    });
  }

  get id(): MemberId {
    return this.options.id;
  }

  start(): void {
    this.step({ type: 'started' });
  }

  onLeaderChange(listener: (leader: MemberId | undefined, term: number) => void): void {
    this.leaderListeners.push(listener);
  }

  /** Place of the first entry, or the reason why the leader does not accept the proposal. */
  propose(proposal: Proposal): Position | string {
    if (this.options.reserve.isReleased && this.raft.role === 'leader' && proposal.type === 'propose')
      return noSpace;
    this.answer = 'not the leader';
    this.step(proposal);
    return this.answer;
  }

  transferLeadership(to: MemberId): void {
    this.step({ type: 'transfer-leadership', to });
  }

  hasRemoved(member: MemberId): boolean {
    return this.raft.role === 'leader' && !this.raft.members.some(({ id }) => id === member);
  }

  receive(from: MemberId, messages: readonly PeerMessage[]): void {
    this.heardAtMs.set(from, performance.now());
    for (const { content } of messages) {
      if (content === undefined) continue;
      const message = decodeMessage(content);
      if (message === undefined) for (const listener of this.messageListeners) listener(from, content);
      else this.step({ type: 'message', from, message });
    }
  }

  async receiveSnapshot(from: MemberId, snapshot: ReceivedSnapshot): Promise<void> {
    const { header, term, round } = snapshot.first;
    if (header === undefined) throw new Error('The snapshot has no header');
    const end = decodeSnapshotEnd(header);
    this.received = snapshot;
    this.step({ type: 'message', from, message: { type: 'install-snapshot', term, round, snapshot: end } });
    this.received = undefined;
    await new Promise<void>((resolve) => this.disk.afterWrites(resolve));
  }

  async close(): Promise<void> {
    this.isClosed = true;
    this.timers.close();
    this.peers.close();
    this.entries.close();
    this.barriers.close();
    await this.disk.settled();
    await this.options.log.close();
  }

  private step(event: Event<Uint8Array>): void {
    if (this.isClosed) return;
    const effects = this.raft.step(event);
    // A new member must be able to respond before its membership is committed.
    if (this.raft.members !== this.connected) this.connect();
    for (const effect of effects) this.execute(effect);
  }

  private connect(): void {
    this.connected = this.raft.members;
    this.peers.update(this.connected);
  }

  private execute(effect: Effect<Uint8Array>): void {
    switch (effect.type) {
      case 'persist': {
        const { term, vote = '', from, entries, last } = effect;
        return this.disk.add({
          type: 'record',
          record: { term, vote, from, entries: entries.map(encodeEntry) },
          last,
        });
      }
      case 'send':
        if (effect.after === 'now') return this.send(effect.to, effect.message);
        return this.disk.afterWrites(() => this.send(effect.to, effect.message));
      case 'schedule':
        return this.timers.schedule(effect.timer, effect.round, effect.minMs, effect.maxMs);
      case 'apply':
        return this.apply(effect.from, effect.entries);
      case 'install-snapshot':
        return this.install(effect.snapshot);
      case 'proposed':
        this.answer = { index: effect.index, term: effect.term };
        return;
      case 'reject':
        this.answer = effect.reason;
        return;
      case 'read-ready':
        return this.barriers.answered(effect.id, effect.index, this.appliedIndex);
      case 'read-rejected':
        return this.barriers.rejected(effect.id);
      case 'became-leader':
        return this.changedLeader(this.id, effect.term);
      case 'became-follower':
        return this.changedLeader(effect.leader, effect.term);
      default:
        return assertNever(effect);
    }
  }

  private changedLeader(leader: MemberId | undefined, term: number): void {
    this.barriers.leaderChanged();
    for (const listener of this.leaderListeners) listener(leader, term);
  }

  private send(to: MemberId, message: Message<Uint8Array>): void {
    if (this.isClosed) return;
    if (message.type !== 'install-snapshot') return void this.peers.send(to, encodeMessage(message));
    this.sendSnapshot(to, message).then(
      () => this.step({ type: 'snapshot-sent', to, succeeded: true }),
      (error: unknown) => {
        this.options.logger.debug({ err: error, to }, 'a snapshot did not arrive');
        this.step({ type: 'snapshot-sent', to, succeeded: false });
      },
    );
  }

  private async sendSnapshot(to: MemberId, { term, round }: InstallSnapshot): Promise<void> {
    const snapshot = await this.options.snapshots.readLatest();
    if (snapshot === undefined) throw new Error('There is no snapshot');
    const { end, clusterId, state } = snapshot;
    const first = { header: encodeSnapshotEnd(end, clusterId), term, round, state: Buffer.alloc(0) };
    await this.peers.sendSnapshot(to, first, state);
  }

  private apply(from: number, entries: readonly Entry<Uint8Array>[]): void {
    let index = from;
    for (const { term, command, members } of entries) {
      this.appliedIndex = index;
      let result: unknown = members;
      if (command !== undefined) {
        result = this.options.state.apply(command, index);
        this.bytesSinceSnapshot += command.length + entryOverheadBytes;
      }
      this.entries.applied(index, term, result);
      index += 1;
    }
    this.barriers.applied(this.appliedIndex);
    if (this.bytesSinceSnapshot > snapshotAfterBytes && !this.isTakingSnapshot) void this.takeSnapshot();
  }

  private install(end: SnapshotEnd): void {
    if (this.received === undefined) throw new Error('A snapshot without its state was accepted');
    const snapshot = { end, clusterId: this.clusterId, state: this.received.state };
    this.disk.add({ type: 'snapshot', snapshot });
    this.options.state.restore(snapshot.state);
    this.latestSnapshotIndex = end.index;
    this.appliedIndex = end.index;
    this.bytesSinceSnapshot = 0;
    this.entries.skipThrough(end.index);
    this.barriers.applied(end.index);
  }

  private async takeSnapshot(): Promise<void> {
    this.isTakingSnapshot = true;
    try {
      const index = this.appliedIndex;
      const members = this.raft.membersAt(index);
      const term = this.raft.termAt(index);
      if (term === undefined) return;
      this.bytesSinceSnapshot = 0;
      const end = { index, term, members };
      await this.options.snapshots.write({ end, clusterId: this.clusterId }, this.options.state.snapshot());
      if (this.isClosed || index <= this.latestSnapshotIndex) return;
      this.latestSnapshotIndex = index;
      this.step({ type: 'snapshot-taken', index, compactTo: this.keptFrom(index) });
      await this.options.log.removeThrough(index);
    } catch (error) {
      // The log remains complete without the snapshot.
      this.options.logger.warn({ err: error }, 'a snapshot could not be written');
    } finally {
      this.isTakingSnapshot = false;
    }
  }

  private keptFrom(index: number): number {
    let bytes = 0;
    let from = index;
    while (from > this.raft.startIndex && bytes < keptBytes) {
      bytes += (this.raft.entryAt(from)?.command?.length ?? 0) + entryOverheadBytes;
      from -= 1;
    }
    return from;
  }
}
