import { LRUCache } from 'lru-cache';
import { HybridClock } from '#service-kit/trace/hybrid-clock.js';
import type { ProtocolEvent, What } from '#protocols/trace/protocol-event.js';

/** Maximum number of transactions, and of events for each. The oldest are removed. */
const maxTransactions = 512;
const maxEventsPerTransaction = 2_048;

/** Events that the processes report, and crashes, which only the control plane can report. */
export class TransactionEvents {
  private readonly byGid = new LRUCache<string, ProtocolEvent[]>({ max: maxTransactions });
  /** By process: transactions whose fault is about to crash it, and those in which it crashed. */
  private readonly doomed = new Map<string, Set<string>>();
  private readonly dead = new Map<string, Set<string>>();

  constructor(private readonly clock = new HybridClock()) {}

  add(event: ProtocolEvent): void {
    this.clock.receive(event.atUs);
    this.keep(event);
  }

  of(gid: string): readonly ProtocolEvent[] {
    return this.byGid.peek(gid) ?? [];
  }

  /** The process has announced a crash. It has happened when its stream breaks. */
  crashing(process: string, gid: string): void {
    this.doomed.set(process, (this.doomed.get(process) ?? new Set()).add(gid));
  }

  detached(process: string): void {
    const gids = this.doomed.get(process);
    if (gids === undefined) return;
    this.doomed.delete(process);
    this.dead.set(process, gids);
    this.addToAll(process, gids, { kind: 'crashed' });
  }

  attached(process: string): void {
    const gids = this.dead.get(process);
    if (gids === undefined) return;
    this.dead.delete(process);
    this.addToAll(process, gids, { kind: 'restarted' });
  }

  private addToAll(process: string, gids: ReadonlySet<string>, what: What): void {
    for (const gid of gids) this.keep({ gid, process, atUs: this.clock.tick(), what });
  }

  private keep(event: ProtocolEvent): void {
    const events = this.byGid.peek(event.gid);
    if (events === undefined) this.byGid.set(event.gid, [event]);
    else if (events.length < maxEventsPerTransaction) events.push(event);
  }
}

/**
 * Merges events of one transaction from several sources, without duplicates, in causal order. Their times are
 * from a hybrid clock: effects of a message are later than its sending.
 */
export function inCausalOrder(sources: readonly (readonly ProtocolEvent[])[]): ProtocolEvent[] {
  const once = new Map<string, ProtocolEvent>();
  for (const event of sources.flat()) once.set(`${event.process}@${event.atUs}`, event);
  const events = [...once.values()].sort(byTime);
  return events
    .map((event) => (event.what.kind === 'restarted' ? whenItCameBack(event, events) : event))
    .sort(byTime);
}

function byTime(left: ProtocolEvent, right: ProtocolEvent): number {
  return left.atUs - right.atUs || left.process.localeCompare(right.process);
}

/**
 * A restarted process works before the control plane has connected to it, so its first event gives the time.
 */
function whenItCameBack(restarted: ProtocolEvent, events: readonly ProtocolEvent[]): ProtocolEvent {
  const own = events.filter(({ process, atUs }) => process === restarted.process && atUs < restarted.atUs);
  const crash = own.findLastIndex(({ what }) => what.kind === 'crashed');
  const first = crash === -1 ? undefined : own[crash + 1];
  return first === undefined ? restarted : { ...restarted, atUs: first.atUs - 1 };
}
