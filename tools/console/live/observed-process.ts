import type { NodeState, Pulse } from '#contract/console/pulse.js';

/** Time after which a process without a response counts as silent. */
const silentAfterMs = 900;

/** A response with counters, and the time at which it arrived. */
export interface Reading {
  readonly pulse: Pulse;
  readonly atMs: number;
}

/** State of a process at one moment, and its counters at the previous frame and now. */
export interface Observation {
  readonly name: string;
  readonly service: string;
  readonly state: NodeState;
  /** Time since the last response; 0 while it responds. */
  readonly silentMs: number;
  readonly before: Reading | undefined;
  readonly now: Reading | undefined;
}

/** A request that shows whether a process responds. Some responses have counters. */
export type Request = () => Promise<Pulse | undefined>;

interface ProcessParts {
  readonly name: string;
  readonly service: string;
  /** Used in turn. */
  readonly requests: readonly Request[];
  /** Monotonic. */
  readonly nowMs?: () => number;
}

/** One process of the shop. It has at most one request in flight, so that a paused one gets no queue. */
export class ObservedProcess {
  private readonly nowMs: () => number;
  private turn = 0;
  private asked: { readonly atMs: number; readonly ended: Promise<void> } | undefined;
  private respondedAtMs: number;
  /** How the last request ended without a response. */
  private failure: Exclude<NodeState, 'responding'> | undefined;
  private latest: Reading | undefined;
  private shown: Reading | undefined;

  constructor(private readonly parts: ProcessParts) {
    this.nowMs = parts.nowMs ?? (() => performance.now());
    this.respondedAtMs = this.nowMs();
  }

  /** Sends the next request, unless one is in flight. Resolves after its response. */
  ask(): Promise<void> {
    this.asked ??= { atMs: this.nowMs(), ended: this.request() };
    return this.asked.ended;
  }

  /** The state now. The next observation continues with these counters. */
  observe(): Observation {
    const { name, service } = this.parts;
    const before = this.shown;
    const { state, latest: now } = this;
    this.shown = now;
    const silentMs = state === 'responding' ? 0 : Math.round(this.nowMs() - this.respondedAtMs);
    return { name, service, state, silentMs, before, now };
  }

  /** Begins anew after a time without observations. Their traffic is not that of the next frame. */
  forget(): void {
    this.latest = undefined;
    this.shown = undefined;
    this.respondedAtMs = this.nowMs();
  }

  get state(): NodeState {
    const isLate = this.asked !== undefined && this.nowMs() - this.asked.atMs > silentAfterMs;
    return this.failure ?? (isLate ? 'silent' : 'responding');
  }

  private async request(): Promise<void> {
    const { requests } = this.parts;
    const request = requests[this.turn % requests.length];
    this.turn += 1;
    try {
      const pulse = await request?.();
      this.respondedAtMs = this.nowMs();
      this.failure = undefined;
      if (pulse !== undefined) this.latest = { pulse, atMs: this.respondedAtMs };
    } catch (error) {
      // A process that has ended refuses or closes the connection. A silent one does neither.
      this.failure = (error as Error).name === 'TimeoutError' ? 'silent' : 'down';
    }
    this.asked = undefined;
  }
}
