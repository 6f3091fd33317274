import type { Effect, SnapshotEnd } from '#protocols/consensus/raft/messages.js';
import type { Disk } from '#protocols/consensus/raft/raft.js';

type Persist<Command> = Extract<Effect<Command>, { type: 'persist' }>;

/** A record in the log of a member. It is on disk as a whole, or not at all. */
export type DiskWrite<Command> = Persist<Command> | { readonly type: 'snapshot'; readonly end: SnapshotEnd };

/** Disk of a member: only completed writes survive a crash. */
export class SimulatedDisk<Command> {
  private content: Disk<Command>;

  constructor(first: SnapshotEnd) {
    this.content = { term: 0, vote: undefined, snapshot: first, entries: [] };
  }

  read(): Disk<Command> {
    return { ...this.content, entries: [...this.content.entries] };
  }

  write(record: DiskWrite<Command>): void {
    const { snapshot, entries } = this.content;
    if (record.type === 'persist') {
      const kept = entries.slice(0, record.from - snapshot.index - 1);
      const { term, vote } = record;
      this.content = { term, vote, snapshot, entries: [...kept, ...record.entries] };
      return;
    }
    const { end } = record;
    if (end.index <= snapshot.index) return;
    const isOwn = entries[end.index - snapshot.index - 1]?.term === end.term;
    const later = isOwn ? entries.slice(end.index - snapshot.index) : [];
    this.content = { ...this.content, snapshot: end, entries: later };
  }
}
