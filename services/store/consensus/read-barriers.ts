/** Reads of one turn of the event loop share a question to the leader. */
interface Barrier {
  readonly resolve: (answer: 'ready' | 'rejected') => void;
  readonly promise: Promise<'ready' | 'rejected'>;
  index: number | undefined;
  timeout?: NodeJS.Timeout;
}

/** Linearizable reads that wait for the leader's answer, and then for the entries before it. */
export class ReadBarriers {
  private readonly barriers = new Map<number, Barrier>();
  private next: { readonly id: number; readonly barrier: Barrier } | undefined;
  /** Ids differ from those before a restart: an old answer must not confirm a new read. */
  private lastId = Math.floor(Math.random() * 2 ** 30) * 2 ** 20;

  constructor(
    private readonly ask: (id: number) => void,
    private readonly answerMs: number,
  ) {}

  wait(): Promise<'ready' | 'rejected'> {
    if (this.next === undefined) {
      const id = (this.lastId += 1);
      const barrier = newBarrier();
      this.next = { id, barrier };
      this.barriers.set(id, barrier);
      setImmediate(() => {
        this.next = undefined;
        // The question or its answer may be lost, and a read can be repeated.
        barrier.timeout = setTimeout(() => this.rejectUnanswered(id), this.answerMs).unref();
        this.ask(id);
      });
    }
    return this.next.barrier.promise;
  }

  answered(id: number, index: number, appliedIndex: number): void {
    const barrier = this.barriers.get(id);
    if (barrier === undefined) return;
    clearTimeout(barrier.timeout);
    barrier.index = index;
    this.applied(appliedIndex);
  }

  applied(appliedIndex: number): void {
    for (const [id, { index, resolve }] of this.barriers) {
      if (index === undefined || index > appliedIndex) continue;
      this.barriers.delete(id);
      resolve('ready');
    }
  }

  rejected(id: number): void {
    this.barriers.get(id)?.resolve('rejected');
    this.barriers.delete(id);
  }

  /** The leader has changed, so open questions get no answer. They can be asked again. */
  leaderChanged(): void {
    for (const id of this.barriers.keys()) if (id !== this.next?.id) this.rejectUnanswered(id);
  }

  private rejectUnanswered(id: number): void {
    if (this.barriers.get(id)?.index === undefined) this.rejected(id);
  }

  close(): void {
    for (const id of this.barriers.keys()) this.rejected(id);
  }
}

function newBarrier(): Barrier {
  const { promise, resolve } = Promise.withResolvers<'ready' | 'rejected'>();
  return { resolve, promise, index: undefined };
}
