import type { Effect, Event, MemberChange, Message, Timer } from '#protocols/consensus/raft/messages.js';
import { Raft } from '#protocols/consensus/raft/raft.js';
import {
  describeEntry,
  describeMessage,
  describePosition,
} from '../../system/simulation/consensus/describe-member-event.js';
import { SimulatedDisk, type DiskWrite } from '../../system/simulation/consensus/simulated-disk.js';

/**
 * A Raft cluster, one event after another. Nothing happens by itself: messages and writes wait for a command.
 *
 *     new raft a b c             three members with empty logs
 *     elect a                    a becomes leader, and all messages arrive
 *     timer a election           the timer that a has scheduled last
 *     write a                    the disk of a completes its writes, and messages that waited for them leave
 *     deliver a b                b receives the messages of a that have left
 *     lose a b                   they are lost
 *     settle                     all writes and messages, until nothing waits
 *     settle without a           the same, while the messages from and to a are lost
 *     propose a x y              a client asks a to replicate the commands x and y
 *     read a 1                   a client asks a for a linearizable read with the id 1
 *     change a add d             a changes the members: add (as learner), promote, remove
 *     transfer a b               a is to make b the leader
 *     snapshot a                 a replaces its committed entries by a snapshot
 *     stall a                    the disk of a has not responded for an election timeout
 *     restart a                  a crashes, and has only what its disk contains
 */
export class RaftScript {
  private readonly members = new Map<string, ScriptedMember>();
  private lines: string[] = [];

  run(command: string): string {
    this.lines = [];
    const [verb = '', ...words] = command.split(/ +/);
    const [first = '', second = '', third = ''] = words;
    switch (verb) {
      case 'new':
        this.start(words.slice(1));
        break;
      case 'write':
        this.memberOf(first).write();
        break;
      case 'deliver':
        for (const message of this.memberOf(first).takeMessages(second))
          this.memberOf(second).receive(first, message);
        break;
      case 'lose':
        this.memberOf(first).takeMessages(second);
        break;
      case 'settle':
        this.settle(second);
        break;
      case 'elect':
        return this.elect(this.memberOf(first));
      case 'restart':
        this.memberOf(first).restart();
        break;
      default:
        this.memberOf(first).step(this.parseEvent(verb, first, second, third, words));
    }
    return (this.lines.length === 0 ? ['nothing'] : this.lines).join('\n');
  }

  private start(ids: readonly string[]): void {
    const members = ids.map((id) => ({ id, isLearner: false }));
    for (const id of ids)
      this.members.set(
        id,
        new ScriptedMember(id, { index: 0, term: 0, members }, (line) => this.lines.push(line)),
      );
  }

  private elect(member: ScriptedMember): string {
    member.step({ type: 'timer', timer: 'election', round: member.roundOf('election') });
    this.settle('');
    const { id, role, term, committedIndex } = member.raft;
    return `${id} is ${role} of term ${term}, and has committed entry ${committedIndex}`;
  }

  private settle(isolated: string): void {
    for (let isBusy = true; isBusy;) {
      isBusy = false;
      for (const [from, member] of this.members) {
        isBusy = member.write() || isBusy;
        for (const to of this.members.keys()) {
          const messages = member.takeMessages(to);
          if (from === isolated || to === isolated) continue;
          for (const message of messages) this.memberOf(to).receive(from, message);
          isBusy ||= messages.length > 0;
        }
      }
    }
  }

  private parseEvent(
    verb: string,
    first: string,
    second: string,
    third: string,
    words: readonly string[],
  ): Event<string> {
    switch (verb) {
      case 'timer':
        return { type: 'timer', timer: second as Timer, round: this.memberOf(first).roundOf(second) };
      case 'propose':
        return { type: 'propose', commands: words.slice(1) };
      case 'read':
        return { type: 'read', id: Number(second) };
      case 'change':
        return { type: 'change-members', change: this.parseChange(second, third) };
      case 'transfer':
        return { type: 'transfer-leadership', to: second };
      case 'snapshot': {
        const index = this.memberOf(first).raft.committedIndex;
        return { type: 'snapshot-taken', index, compactTo: index };
      }
      case 'stall':
        return { type: 'disk-stalled' };
      default:
        throw new Error(`There is no command ${verb}`);
    }
  }

  private parseChange(verb: string, id: string): MemberChange {
    if (verb !== 'add') return { type: verb as 'promote' | 'remove', id };
    const empty = { index: 0, term: 0, members: [] };
    if (!this.members.has(id))
      this.members.set(id, new ScriptedMember(id, empty, (line) => this.lines.push(line)));
    return { type: 'add', member: { id, isLearner: true } };
  }

  private memberOf(id: string): ScriptedMember {
    const member = this.members.get(id);
    if (member === undefined) throw new Error(`There is no member ${id}`);
    return member;
  }
}

const options = {
  electionTimeoutMs: 300,
  electionSpreadMs: 300,
  heartbeatMs: 100,
  maxMessageSize: 1,
  sizeOf: () => 1,
  maxInFlight: 2,
};

interface Sent {
  readonly to: string;
  readonly message: Message<string>;
}

class ScriptedMember {
  raft: Raft<string>;
  private readonly disk: SimulatedDisk<string>;
  private writes: { readonly record: DiskWrite<string>; readonly messages: Sent[] }[] = [];
  private outbox: Sent[] = [];
  private readonly timers = new Map<string, number>();

  constructor(
    private readonly id: string,
    first: ConstructorParameters<typeof SimulatedDisk>[0],
    private readonly tell: (line: string) => void,
  ) {
    this.disk = new SimulatedDisk(first);
    this.raft = this.newRaft();
  }

  roundOf(timer: string): number {
    const round = this.timers.get(timer);
    if (round === undefined) throw new Error(`${this.id} has not scheduled a timer ${timer}`);
    return round;
  }

  restart(): void {
    this.writes = [];
    this.outbox = [];
    this.raft = this.newRaft();
    const { term } = this.raft;
    this.tell(`${this.id} restarts in term ${term}, with a log up to ${this.raft.lastIndex}`);
  }

  step(event: Event<string>): void {
    for (const effect of this.raft.step(event)) this.execute(effect);
  }

  receive(from: string, message: Message<string>): void {
    this.tell(`${this.id} receives ${describeMessage(message)} from ${from}`);
    this.step({ type: 'message', from, message });
  }

  takeMessages(to: string): Message<string>[] {
    const taken = this.outbox.filter((one) => one.to === to);
    this.outbox = this.outbox.filter((one) => one.to !== to);
    return taken.map(({ message }) => message);
  }

  /** Returns whether there was anything to write. */
  write(): boolean {
    const written = this.writes;
    this.writes = [];
    for (const { record, messages } of written) {
      this.disk.write(record);
      this.outbox.push(...messages);
    }
    for (const { record } of written)
      if (record.type === 'persist') this.step({ type: 'persisted', term: record.term, last: record.last });
    return written.length > 0;
  }

  private newRaft(): Raft<string> {
    const raft = new Raft<string>({ ...options, id: this.id }, this.disk.read());
    for (const effect of raft.step({ type: 'started' }))
      if (effect.type === 'schedule') this.timers.set(effect.timer, effect.round);
    return raft;
  }

  private execute(effect: Effect<string>): void {
    const line = describeEffect(effect, this.writes.length > 0);
    if (line !== undefined) this.tell(`  ${this.id} ${line}`);
    if (effect.type === 'schedule') this.timers.set(effect.timer, effect.round);
    if (effect.type === 'persist') this.writes.push({ record: effect, messages: [] });
    if (effect.type === 'install-snapshot')
      this.writes.push({ record: { type: 'snapshot', end: effect.snapshot }, messages: [] });
    if (effect.type !== 'send') return;
    const last = this.writes.at(-1);
    if (effect.after === 'persisted' && last !== undefined) last.messages.push(effect);
    else this.outbox.push(effect);
  }
}

function describeEffect(effect: Effect<string>, isWriting: boolean): string | undefined {
  switch (effect.type) {
    case 'persist': {
      const entries = effect.entries.map(describeEntry).join(', ');
      const log = entries === '' ? '' : `, and from entry ${effect.from} on [${entries}]`;
      return `writes term ${effect.term}, vote ${effect.vote ?? 'none'}${log}`;
    }
    case 'send': {
      const when = effect.after === 'persisted' && isWriting ? 'after its writes sends' : 'sends';
      return `${when} ${describeMessage(effect.message)} to ${effect.to}`;
    }
    case 'schedule':
      // Silence and heartbeats are scheduled all the time.
      return effect.timer === 'election'
        ? `waits ${effect.minMs} to ${effect.maxMs} ms before an election`
        : undefined;
    case 'apply':
      return `applies ${effect.entries.map(describeEntry).join(', ')}`;
    case 'install-snapshot':
      return `installs the snapshot up to ${describePosition(effect.snapshot)}`;
    case 'proposed':
      return `appends from entry ${effect.index} on`;
    case 'reject':
      return `rejects: ${effect.reason}`;
    case 'read-ready':
      return `answers read ${effect.id} from entry ${effect.index} on`;
    case 'read-rejected':
      return `rejects read ${effect.id}`;
    case 'became-leader':
      return `becomes leader of term ${effect.term}`;
    case 'became-follower':
      return `follows ${effect.leader ?? 'nobody'} in term ${effect.term}`;
  }
}
