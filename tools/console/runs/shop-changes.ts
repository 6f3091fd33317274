import type { LiveEvent } from '#contract/console/live.js';
import type { NodeState } from '#contract/console/pulse.js';
import type { ShopChange } from '#contract/console/runs.js';

type Change = Omit<ShopChange, 'atMs'>;

/** Finds new faults and silent processes in the events for the pages. */
export class ShopChanges {
  private faults: ReadonlySet<string> = new Set();
  private states: ReadonlyMap<string, NodeState> = new Map();

  /** @returns the changes since the previous event of the same kind */
  read(event: LiveEvent): Change[] {
    switch (event.kind) {
      case 'faults': {
        const known = this.faults;
        this.faults = new Set(event.faults.map(({ id }) => id));
        return event.faults
          .filter(({ id }) => !known.has(id))
          .map(({ what, where }) => ({ what: `${what} ${where}`, state: 'fault' }));
      }
      case 'frame': {
        const known = this.states;
        this.states = new Map(event.frame.nodes.map(({ name, state }) => [name, state]));
        return event.frame.nodes
          .filter(({ name, state }) => state !== 'responding' && known.get(name) === 'responding')
          .map(({ name, state }) => ({ what: name, state }));
      }
      default:
        return [];
    }
  }
}
