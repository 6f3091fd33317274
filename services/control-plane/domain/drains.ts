import type { DrainRefusal } from '#protocols/failure-detector/membership.js';
import { TimedFaults } from '#service-kit/disturbances/timed-faults.js';
import type { ServiceMembers } from './service-members.js';

/** Drains with and without a time limit. A member gets requests again when the last of its drains has ended. */
export class Drains {
  private readonly unlimited = new Set<string>();
  private readonly timed = new TimedFaults<string>((name) => {
    if (!this.unlimited.has(name) && !this.timed.active.includes(name)) this.members.drain(name, false);
  });

  constructor(private readonly members: Pick<ServiceMembers, 'drain'>) {}

  /** @returns the id of a drain with a time limit */
  begin(name: string, forMs: number | undefined): DrainRefusal | { id?: string } {
    const id = forMs === undefined ? undefined : this.timed.add(name, forMs);
    const refusal = this.members.drain(name, true);
    if (refusal !== undefined && id !== undefined) this.timed.end(id);
    if (refusal !== undefined) return refusal;
    if (id === undefined) this.unlimited.add(name);
    return id === undefined ? {} : { id };
  }

  /** Ends one drain with a time limit, or without an id all drains of the member. */
  end(name: string, id: string | undefined): DrainRefusal | undefined {
    if (id !== undefined) return void this.timed.end(id);
    this.unlimited.delete(name);
    this.timed.endAll((drained) => drained === name);
    return this.members.drain(name, false);
  }
}
