import { noSending, type Memory, type Seen } from './cluster.js';
import { Failover, type Decision } from './failover.js';

const memory: Memory = {
  epoch: 1,
  primary: 'a',
  phase: 'steady',
  mode: 'hot',
  synchronous: 'none',
  synchronousReplicas: [],
  cloneOrders: {},
};

/** Failover that receives simulated states of its members every 50 ms. */
export class Watched {
  nowMs = 0;
  failover = new Failover(['a', 'b', 'c'], memory, 0);
  private readonly told = new Map<string, Partial<Seen>>();
  private readonly rejecting = new Set<string>();

  start(change: Partial<Memory>): void {
    this.failover = new Failover(['a', 'b', 'c'], { ...memory, ...change }, this.nowMs);
  }

  /** Sets the state of a member from now on; undefined: no response. */
  says(name: string, what: Partial<Seen> | 'rejects' | undefined): void {
    if (what === 'rejects') this.rejecting.add(name);
    else if (what === undefined) this.told.delete(name);
    else this.told.set(name, { ...this.told.get(name), ...what });
  }

  /** Advances the time, and renews the lease if allowed. Stops at a rejection, or at a decision to be recorded. */
  pass(forMs: number, renews = true): Decision<Memory> {
    const untilMs = this.nowMs + forMs;
    let decision = this.decide();
    while (this.nowMs < untilMs && decision.kind === 'act' && decision.refused === undefined) {
      this.nowMs += 50;
      if (decision.renew && renews) {
        this.failover.lease.renewing(this.nowMs);
        this.failover.renewed(this.failover.memory.epoch, this.nowMs);
      }
      decision = this.decide();
    }
    return decision;
  }

  remember(decision: Decision<Memory>): Memory {
    if (decision.kind !== 'remember')
      throw new Error(`nothing is to be remembered: ${JSON.stringify(decision)}`);
    this.failover.remembered(decision.memory, this.nowMs);
    return decision.memory;
  }

  private decide(): Decision<Memory> {
    for (const [name, what] of this.told)
      this.failover.heard({ ...replica(name), ...what, askedAtMs: this.nowMs });
    for (const name of this.rejecting) this.failover.rejected(name, this.nowMs);
    return this.failover.decide(this.nowMs);
  }
}

export const keepsForAll = { ...noSending, keepsFor: ['a', 'b', 'c'] };
export const primary: Partial<Seen> = { recovering: false, sending: keepsForAll };

export function replica(name: string): Seen {
  return {
    name,
    askedAtMs: 0,
    recovering: true,
    timeline: 1,
    lsn: 100n,
    complete: true,
    follows: 'a',
    streaming: true,
    epoch: 1,
    readOnly: false,
    sending: noSending,
  };
}
