import type { Position } from '#protocols/consensus/raft/messages.js';
import type { ProposalOutcome } from './replicated-log.js';

interface Awaited {
  readonly term: number;
  readonly resolve: (outcome: ProposalOutcome) => void;
}

/** Proposals of this member whose place in the log is known. Another entry at this place means that they had no effect. */
export class AwaitedEntries {
  private readonly awaited = new Map<number, Awaited>();

  get size(): number {
    return this.awaited.size;
  }

  wait({ index, term }: Position): Promise<ProposalOutcome> {
    return new Promise((resolve) => {
      this.awaited.get(index)?.resolve(replaced);
      this.awaited.set(index, { term, resolve });
    });
  }

  applied(index: number, term: number, result: unknown): void {
    const awaited = this.awaited.get(index);
    if (awaited === undefined) return;
    this.awaited.delete(index);
    awaited.resolve(awaited.term === term ? { outcome: 'applied', result } : replaced);
  }

  /** A snapshot has replaced the entries up to `index`. The outcomes of their proposals are unknown. */
  skipThrough(index: number): void {
    for (const [at, { resolve }] of this.awaited) {
      if (at > index) continue;
      this.awaited.delete(at);
      resolve({ outcome: 'unknown' });
    }
  }

  close(): void {
    this.skipThrough(Number.POSITIVE_INFINITY);
  }
}

const replaced: ProposalOutcome = { outcome: 'rejected', reason: 'another leader has replaced the entry' };
