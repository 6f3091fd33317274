import type { NodeState } from '#contract/console/pulse.js';
import type { Observation } from './observed-process.js';

export interface ServerState {
  readonly state: NodeState;
  /** Time since a process last had a response; 0 while the server responds. */
  readonly silentMs: number;
  /** Set if the processes that use the server are silent, so that its own state is unknown. */
  readonly isUnreported?: true;
}

/**
 * States of PostgreSQL, Redis and the store, which the console cannot query itself. The processes report them, with their
 * counters.
 */
export class ServerStates {
  private readonly respondedAtMs = new Map<string, number>();

  /** @param names the servers of the stage */
  update(
    names: readonly string[],
    processes: readonly Observation[],
    nowMs: number,
  ): ReadonlyMap<string, ServerState> {
    const reports = processes.flatMap(({ state, now }) =>
      state === 'responding' && now !== undefined ? [now.pulse.servers] : [],
    );
    // An external etcd cluster can have fewer members than the store of the stage.
    const known = names.filter(
      (name) => this.respondedAtMs.has(name) || reports.some((servers) => name in servers),
    );
    return new Map(known.map((name) => [name, this.stateOf(name, reports, nowMs)]));
  }

  private stateOf(
    name: string,
    reports: ReadonlyArray<Readonly<Record<string, NodeState>>>,
    nowMs: number,
  ): ServerState {
    const states = reports.flatMap((servers) => servers[name] ?? []);
    const state = (['responding', 'down'] as const).find((one) => states.includes(one)) ?? 'silent';
    if (state === 'responding' || !this.respondedAtMs.has(name)) this.respondedAtMs.set(name, nowMs);
    const silentMs = Math.round(nowMs - (this.respondedAtMs.get(name) ?? nowMs));
    return { state, silentMs, ...(states.length === 0 && { isUnreported: true }) };
  }
}
