import type { Member as GroupMember, MemberEffect, MemberEvent } from '#protocols/consensus/member.js';
import type { Effect, Entry, Event, Message, Timer } from '#protocols/consensus/raft/messages.js';
import { Raft, type Disk } from '#protocols/consensus/raft/raft.js';
import type { ConsensusStep } from '#protocols/trace/protocol-event.js';

export type RaftMessage = Message<string>;
type Effects = Array<MemberEffect<RaftMessage>>;

/** Plain values, which a process of its own can receive. */
export interface RaftPlan {
  readonly servers: number;
  /** Servers that are members from the beginning. The others are added later. */
  readonly voters: number;
  /**
   * random: as in a real cluster. ordered: the first server with a current log becomes leader. manual: only the request
   * `/campaign` starts an election. tied: the first timers of servers 1 and 2 end together, and later timers are random.
   */
  readonly elections: 'random' | 'ordered' | 'manual' | 'tied';
}

export function serversOf({ servers }: Pick<RaftPlan, 'servers'>): string[] {
  return Array.from({ length: servers }, (_, index) => `server-${index + 1}`);
}

const electionTimeoutMs = 100;
const electionSpreadMs = 80;
const heartbeatMs = 30;
/** Longer than a vote takes. */
const orderMs = 45;
const snapshotMs = 20;

type Persisted = Extract<Effect<string>, { readonly type: 'persist' }>;
type Record =
  | Pick<Persisted, 'term' | 'vote' | 'from' | 'entries'>
  | { readonly snapshot: Disk<string>['snapshot'] };

/** A server with the Raft core that the store runs. Its disk is as fast as its memory, until it hangs. */
export class RaftMember implements GroupMember<RaftMessage> {
  private raft: Raft<string> | undefined;
  private readonly rounds = new Map<string, number>();
  private isDiskHung = false;
  private effects: Effects = [];

  constructor(
    private readonly name: string,
    private readonly plan: RaftPlan,
  ) {}

  /** The Raft state machine, which the console reads to draw the server. It exists once the server has started. */
  get core(): Raft<string> {
    if (this.raft === undefined) throw new Error(`${this.name} has not started`);
    return this.raft;
  }

  step(event: MemberEvent<RaftMessage>): Effects {
    this.effects = [];
    if (event.kind === 'started') {
      this.raft = new Raft(this.options, this.diskOf(event.records as readonly Record[]));
      this.give({ type: 'started' });
    } else if (event.kind === 'message') {
      this.give({ type: 'message', from: event.from, message: event.message });
    } else if (event.kind === 'timer') this.expire(event.name);
    else this.request(event.value);
    return this.effects;
  }

  private expire(name: string): void {
    if (name === 'disk') return this.give({ type: 'disk-stalled' });
    const [, to] = /^snapshot (.+)$/.exec(name) ?? [];
    if (to !== undefined) return this.give({ type: 'snapshot-sent', to, succeeded: true });
    this.give({ type: 'timer', timer: name as Timer, round: this.rounds.get(name) ?? 0 });
  }

  /** A command of a client, or an order of an operator: `/campaign`, `/compact`, `/hang-disk`, `/add NAME`, `/promote NAME`. */
  private request(value: string): void {
    const [order, id = ''] = value.split('=');
    if (order === '/campaign')
      return this.give({ type: 'timer', timer: 'election', round: this.rounds.get('election') ?? 0 });
    if (order === '/compact') {
      const index = this.raft?.committedIndex ?? 0;
      return this.give({ type: 'snapshot-taken', index, compactTo: index });
    }
    if (order === '/add')
      return this.give({ type: 'change-members', change: { type: 'add', member: { id, isLearner: true } } });
    if (order === '/promote') return this.give({ type: 'change-members', change: { type: 'promote', id } });
    if (order === '/hang-disk') this.isDiskHung = true;
    else this.give({ type: 'propose', commands: [value] });
  }

  private give(event: Event<string>): void {
    let isWaiting = false;
    for (const effect of this.raft?.step(event) ?? []) {
      if (effect.type === 'persist') {
        if (this.isDiskHung) {
          if (!isWaiting) this.schedule('disk', electionTimeoutMs, electionTimeoutMs);
          isWaiting = true;
          continue;
        }
        const { term, vote, from, entries, last } = effect;
        this.effects.push({ kind: 'persist', record: { term, vote, from, entries } satisfies Record });
        this.give({ type: 'persisted', term, last });
      } else if (effect.type !== 'send' || effect.after === 'now' || !isWaiting) this.execute(effect);
    }
  }

  private execute(effect: Exclude<Effect<string>, Persisted>): void {
    switch (effect.type) {
      case 'send':
        this.send(effect.to, effect.message);
        break;
      case 'schedule':
        this.rounds.set(effect.timer, effect.round);
        this.schedule(effect.timer, ...this.timeOf(effect));
        break;
      case 'apply':
        effect.entries.forEach((entry, offset) =>
          this.note('committed', entry.term, effect.from + offset, nameOfEntry(entry)),
        );
        break;
      case 'install-snapshot':
        this.effects.push({ kind: 'persist', record: { snapshot: effect.snapshot } satisfies Record });
        this.note(
          'learned',
          effect.snapshot.term,
          effect.snapshot.index,
          `snapshot up to ${effect.snapshot.index}`,
        );
        break;
      case 'became-leader':
        this.note('elected', effect.term, 0, '');
        break;
      default:
      // The other effects concern clients, which the scenarios do not have.
    }
  }

  private send(to: string, message: RaftMessage): void {
    if (message.type === 'vote' && message.isGranted && !message.isPreVote)
      this.note('voted', message.term, 0, `for ${to}`);
    this.effects.push({ kind: 'send', to, message });
    if (message.type === 'install-snapshot') this.schedule(`snapshot ${to}`, snapshotMs, snapshotMs);
  }

  private note(step: ConsensusStep['step'], number: number, slot: number, value: string): void {
    this.effects.push({ kind: 'consensus', step, number, slot, value });
  }

  private schedule(timer: string, minMs: number, maxMs: number): void {
    this.effects.push({ kind: 'schedule', timer, minMs, maxMs });
  }

  private timeOf({
    timer,
    minMs,
    maxMs,
  }: Extract<Effect<string>, { readonly type: 'schedule' }>): [number, number] {
    const { elections } = this.plan;
    const isRandom = elections === 'random' || (elections === 'tied' && this.core.term > 0);
    if (timer !== 'election' || isRandom) return [minMs, maxMs];
    if (elections === 'manual') return [1e9, 1e9];
    const place = Number(this.name.split('-')[1]) - 1;
    const atMs = minMs + (elections === 'tied' && place === 1 ? 0 : place) * orderMs;
    return [atMs, atMs + 3];
  }

  private get options(): ConstructorParameters<typeof Raft<string>>[0] {
    const times = { electionTimeoutMs, electionSpreadMs, heartbeatMs };
    // One entry a message, so that the diagram shows each of them.
    return { id: this.name, ...times, maxMessageSize: 1, sizeOf: () => 1, maxInFlight: 8 };
  }

  private diskOf(records: readonly Record[]): Disk<string> {
    const members = serversOf({ servers: this.plan.voters }).map((id) => ({ id, isLearner: false }));
    let disk: Disk<string> = {
      term: 0,
      vote: undefined,
      snapshot: { index: 0, term: 0, members },
      entries: [],
    };
    for (const record of records) {
      if ('snapshot' in record) disk = { ...disk, snapshot: record.snapshot, entries: [] };
      else {
        const { term, vote, from, entries } = record;
        const kept = disk.entries.slice(0, Math.max(0, from - disk.snapshot.index - 1));
        disk = { ...disk, term, vote, entries: [...kept, ...entries] };
      }
    }
    return disk;
  }
}

export function nameOfEntry({ command, members }: Entry<string>): string {
  return command ?? (members === undefined ? 'no-op' : 'members');
}

/** The name of a message in a diagram. */
export function nameOfRaftMessage(message: RaftMessage): string {
  const { type, term } = message;
  switch (type) {
    case 'vote-request':
      return `${message.isPreVote ? 'pre-vote' : 'vote'} ${term}?`;
    case 'vote':
      return `${message.isPreVote ? 'pre-vote' : 'vote'} ${term}: ${message.isGranted ? 'yes' : 'no'}`;
    case 'append':
      return message.entries.length === 0
        ? 'heartbeat'
        : `append ${message.entries.map(nameOfEntry).join(' ')}`;
    case 'appended':
      if (!message.isMatch) return 'mismatch';
      return message.index === message.previousIndex ? 'ok' : `has ${message.index}`;
    case 'install-snapshot':
      return `snapshot ${message.snapshot.index}`;
    default:
      return type;
  }
}
