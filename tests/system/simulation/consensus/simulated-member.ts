import { assertNever } from '#protocols/assert.js';
import type {
  Effect,
  Entry,
  Event,
  MemberId,
  Message,
  SnapshotEnd,
  Timer,
} from '#protocols/consensus/raft/messages.js';
import type { Raft, RaftOptions, Disk } from '#protocols/consensus/raft/raft.js';
import type { Random } from '../kernel/random.js';
import type { SimulatedNetwork } from './network.js';
import { SimulatedDisk, type DiskWrite } from './simulated-disk.js';
import type { VirtualTime } from './virtual-time.js';

/** What happens to a member, in the order of time. */
export type MemberEvent<Command> =
  | { readonly type: 'started' | 'crashed' | 'paused' | 'continued' }
  | { readonly type: 'sent' | 'lost'; readonly to: MemberId; readonly message: Message<Command> }
  | { readonly type: 'received'; readonly from: MemberId; readonly message: Message<Command> }
  | { readonly type: 'persisting'; readonly write: DiskWrite<Command> }
  | { readonly type: 'persisted' }
  | { readonly type: 'became-leader'; readonly term: number }
  | { readonly type: 'became-follower'; readonly term: number; readonly leader: MemberId | undefined }
  | { readonly type: 'proposed'; readonly index: number; readonly term: number }
  | { readonly type: 'rejected'; readonly reason: string }
  | { readonly type: 'applied'; readonly index: number; readonly entry: Entry<Command> }
  | { readonly type: 'installed'; readonly snapshot: SnapshotEnd }
  | { readonly type: 'read-ready'; readonly id: number; readonly index: number }
  | { readonly type: 'read-rejected'; readonly id: number };

export interface MemberWorld<Command> {
  readonly time: VirtualTime;
  readonly network: SimulatedNetwork;
  readonly random: Random;
  readonly newRaft: (options: RaftOptions<Command>, disk: Disk<Command>) => Raft<Command>;
  readonly memberOf: (id: MemberId) => SimulatedMember<Command> | undefined;
  readonly observe: (member: SimulatedMember<Command>, event: MemberEvent<Command>) => void;
}

interface PendingWrite<Command> {
  readonly record: DiskWrite<Command>;
  /** Messages that may leave after this write. */
  readonly messages: { readonly to: MemberId; readonly message: Message<Command> }[];
}

/** Range of the duration of a write, which covers all records that are pending at its start. */
export interface DiskSpeed {
  minWriteMs: number;
  maxWriteMs: number;
}

/** Process of a member: executes the effects of its core, and loses everything except the disk in a crash. */
export class SimulatedMember<Command> {
  raft: Raft<Command> | undefined;
  appliedIndex = 0;
  readonly diskSpeed: DiskSpeed = { minWriteMs: 0.2, maxWriteMs: 1 };
  private readonly disk: SimulatedDisk<Command>;
  private pausedUntilMs = 0;
  /** Events of an earlier life have no effect. */
  private life = 0;
  private pending: PendingWrite<Command>[] = [];
  private writing: PendingWrite<Command>[] = [];
  private readonly timers: Partial<Record<Timer, number>> = {};

  constructor(
    private readonly options: RaftOptions<Command>,
    first: SnapshotEnd,
    private readonly world: MemberWorld<Command>,
  ) {
    this.disk = new SimulatedDisk(first);
  }

  get id(): MemberId {
    return this.options.id;
  }

  get isUp(): boolean {
    return this.raft !== undefined;
  }

  get isPaused(): boolean {
    return this.pausedUntilMs > this.world.time.nowMs;
  }

  readDisk(): Disk<Command> {
    return this.disk.read();
  }

  start(): void {
    if (this.isUp) return;
    const disk = this.disk.read();
    this.raft = this.world.newRaft(this.options, disk);
    this.appliedIndex = disk.snapshot.index;
    this.world.observe(this, { type: 'started' });
    this.step({ type: 'started' });
  }

  /** Ends the process. A prefix of the records that are being written is on disk. */
  crash(): void {
    if (!this.isUp) return;
    const complete = this.world.random.below(this.writing.length + 1);
    for (const { record } of this.writing.slice(0, complete)) this.disk.write(record);
    this.raft = undefined;
    this.life += 1;
    this.pausedUntilMs = 0;
    this.pending = [];
    this.writing = [];
    this.world.observe(this, { type: 'crashed' });
  }

  /** Messages, timers and completed writes wait until the end of the pause. */
  pause(durationMs: number): void {
    if (!this.isUp) return;
    this.pausedUntilMs = this.world.time.nowMs + durationMs;
    this.world.observe(this, { type: 'paused' });
    this.later(durationMs, () => this.world.observe(this, { type: 'continued' }));
  }

  receive(from: MemberId, message: Message<Command>): void {
    this.later(0, () => {
      this.world.observe(this, { type: 'received', from, message });
      this.step({ type: 'message', from, message });
    });
  }

  /** A request of a client, which waits until the end of a pause. */
  request(event: Extract<Event<Command>, { type: 'propose' | 'read' }>): void {
    this.later(0, () => this.step(event));
  }

  step(event: Event<Command>): void {
    const { life } = this;
    for (const effect of this.raft?.step(event) ?? []) if (this.life === life) this.execute(effect);
  }

  /** Writes a snapshot of everything that this member has applied. */
  takeSnapshot(keptEntries: number): void {
    const index = this.appliedIndex;
    this.step({ type: 'snapshot-taken', index, compactTo: Math.max(0, index - keptEntries) });
    if (this.raft !== undefined) this.write({ type: 'snapshot', end: this.raft.snapshot });
  }

  private execute(effect: Effect<Command>): void {
    switch (effect.type) {
      case 'persist':
        return this.write(effect);
      case 'send':
        return this.send(effect);
      case 'schedule':
        return this.schedule(effect);
      case 'apply':
        return this.apply(effect.from, effect.entries);
      case 'install-snapshot':
        this.appliedIndex = effect.snapshot.index;
        this.write({ type: 'snapshot', end: effect.snapshot });
        return this.world.observe(this, { type: 'installed', snapshot: effect.snapshot });
      case 'reject':
        return this.world.observe(this, { type: 'rejected', reason: effect.reason });
      case 'proposed':
      case 'read-ready':
      case 'read-rejected':
      case 'became-leader':
      case 'became-follower':
        return this.world.observe(this, effect);
      default:
        return assertNever(effect);
    }
  }

  private apply(from: number, entries: readonly Entry<Command>[]): void {
    entries.forEach((entry, offset) => {
      this.appliedIndex = from + offset;
      this.world.observe(this, { type: 'applied', index: this.appliedIndex, entry });
    });
  }

  private schedule({ timer, round, minMs, maxMs }: Extract<Effect<Command>, { type: 'schedule' }>): void {
    this.timers[timer] = round;
    this.later(this.world.random.between(minMs, maxMs), () => {
      if (this.timers[timer] === round) this.step({ type: 'timer', timer, round });
    });
  }

  private send({ to, message, after }: Extract<Effect<Command>, { type: 'send' }>): void {
    const last = this.pending.at(-1) ?? this.writing.at(-1);
    if (after === 'persisted' && last !== undefined) last.messages.push({ to, message });
    else this.transmit(to, message);
  }

  private transmit(to: MemberId, message: Message<Command>): void {
    this.world.observe(this, { type: 'sent', to, message });
    this.world.network.send(this.id, to, (isLost) => this.arrive(to, message, isLost));
  }

  private arrive(to: MemberId, message: Message<Command>, isLost: boolean): void {
    const recipient = isLost ? undefined : this.world.memberOf(to);
    const succeeded = recipient?.isUp === true;
    if (succeeded) recipient.receive(this.id, message);
    else this.world.observe(this, { type: 'lost', to, message });
    // The connection tells the sender of a snapshot when the transfer has ended.
    if (message.type === 'install-snapshot')
      this.later(10, () => this.step({ type: 'snapshot-sent', to, succeeded }));
  }

  private write(record: DiskWrite<Command>): void {
    this.pending.push({ record, messages: [] });
    this.world.observe(this, { type: 'persisting', write: record });
    if (this.writing.length === 0) this.startWriting();
  }

  /** One write contains all pending records (group commit). */
  private startWriting(): void {
    const { minWriteMs, maxWriteMs } = this.diskSpeed;
    const { electionTimeoutMs } = this.options;
    this.writing = this.pending;
    this.pending = [];
    const durationMs = this.world.random.between(minWriteMs, maxWriteMs);
    this.later(durationMs, () => this.endWriting());
    if (durationMs > electionTimeoutMs)
      this.later(electionTimeoutMs, () => this.step({ type: 'disk-stalled' }));
  }

  private endWriting(): void {
    const written = this.writing;
    for (const { record } of written) this.disk.write(record);
    this.writing = [];
    if (this.pending.length > 0) this.startWriting();
    this.world.observe(this, { type: 'persisted' });
    for (const { messages } of written) for (const { to, message } of messages) this.transmit(to, message);
    const last = written.findLast(({ record }) => record.type === 'persist')?.record;
    if (last?.type === 'persist') this.step({ type: 'persisted', term: last.term, last: last.last });
  }

  /** Plans an event in this life of the process. */
  private later(delayMs: number, run: () => void): void {
    const { life } = this;
    if (delayMs === 0) this.runAwake(life, run);
    else this.world.time.plan(delayMs, () => this.runAwake(life, run));
  }

  private runAwake(life: number, run: () => void): void {
    if (this.life !== life) return;
    if (this.isPaused) this.later(this.pausedUntilMs - this.world.time.nowMs, run);
    else run();
  }
}
