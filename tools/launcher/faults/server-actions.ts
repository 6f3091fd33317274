import { Problem } from '#contract/errors/problem.js';
import {
  othersOf,
  type BegunDisturbance,
  type Disturbance,
  type DisturbanceEnd,
  type ListedDisturbance,
} from '#contract/faults/disturbance.js';
import { TimedFaults } from '#service-kit/disturbances/timed-faults.js';
import { hasShiftableClock } from './clocks/measure-offset.js';
import type { ShiftedClocks } from './clocks/shifted-clocks.js';
import { freezeTree, thaw } from '../system/freeze-tree.js';
import type { FrontDoorDrains } from '../servers/front-door-drains.js';
import type { ProcessSupervisor } from '../supervisor/process-supervisor.js';
import { separates } from '../servers/tcp-proxy/separation.js';
import type { TcpProxyClient } from '../servers/tcp-proxy/tcp-proxy-client.js';

interface Action {
  readonly name: string;
  readonly disturbance: Disturbance;
  /** The process that a pause has stopped. */
  pausedPid?: number;
  /** The offset that a process with a shifted clock has reported. */
  offsetMs?: number | undefined;
  /** Ends the effect. @returns whether there was one */
  undo: () => boolean | Promise<boolean>;
  acted?: Promise<boolean>;
}

export interface ActionParts {
  readonly supervisor: ProcessSupervisor;
  /** Absent without network faults. */
  readonly proxy?: TcpProxyClient | undefined;
  /** Absent without clock faults. */
  readonly clocks?: ShiftedClocks | undefined;
  /** Absent without nginx, and where a control plane drains. */
  readonly drains?: FrontDoorDrains | undefined;
}

/**
 * Disturbances that only the launcher can make: signals, a process that stays down, the network, clocks, and drains
 * without a control plane. Each ends after its time, also if whoever asked for it has ended.
 */
export class ServerActions {
  private readonly actions = new TimedFaults<Action>((action) => {
    action.acted = Promise.resolve(action.undo()).catch(() => false);
  });

  constructor(private readonly parts: ActionParts) {}

  /** @throws Problem if the process does not exist, or if this shop cannot do that to it */
  async begin(name: string, disturbance: Disturbance): Promise<BegunDisturbance> {
    const unknown = [name, ...othersOf(disturbance)].find((one) => !this.parts.supervisor.has(one));
    if (unknown !== undefined) throw new Problem('not-found', `The shop has no process ${unknown}`);
    const action: Action = { name, disturbance, undo: () => false };
    const forMs = ('forMs' in disturbance ? disturbance.forMs : undefined) ?? 0;
    const id = this.actions.add(action, forMs);
    try {
      const view = await this.perform(action);
      const { offsetMs } = action;
      return { id, ...(view !== undefined && { view }), ...(offsetMs !== undefined && { offsetMs }) };
    } catch (error) {
      this.actions.end(id);
      throw error;
    }
  }

  async end(id: string): Promise<DisturbanceEnd> {
    const action = this.actions.end(id);
    const acted = (await action?.acted) ?? false;
    return { acted, ...(action?.offsetMs !== undefined && { offsetMs: action.offsetMs }) };
  }

  /** Ends the disturbances that name a process, or of all. @returns their number */
  async endAll(name?: string): Promise<number> {
    const ended = this.actions.endAll(
      (action) => name === undefined || [action.name, ...othersOf(action.disturbance)].includes(name),
    );
    await Promise.all(ended.flatMap(({ acted }) => acted ?? []));
    return ended.length;
  }

  isPaused(pid: number): boolean {
    return this.actions.active.some(({ pausedPid }) => pausedPid === pid);
  }

  /** Whether a cut or a partition lies between two processes. */
  areSeparated(one: string, other: string): boolean {
    return this.actions.active.some(
      ({ name, disturbance }) =>
        (disturbance.verb === 'cut' || disturbance.verb === 'partition') &&
        separates({ process: name, ...disturbance }, one, other),
    );
  }

  list(): ListedDisturbance[] {
    return this.actions.list().map(({ id, fault: { name, disturbance }, leftMs }) => ({
      id,
      name,
      verb: disturbance.verb,
      ...('byMs' in disturbance && { byMs: disturbance.byMs }),
      ...('with' in disturbance && { with: disturbance.with }),
      ...('from' in disturbance && { from: disturbance.from }),
      leftMs,
    }));
  }

  /** Performs an action. It sets `action.undo` before its first `await`, because the action may expire during that wait. */
  private async perform(action: Action): Promise<BegunDisturbance['view']> {
    const { name, disturbance } = action;
    const { proxy, drains } = this.parts;
    const { verb } = disturbance;
    if (verb === 'kill') await this.kill(action, disturbance.forMs !== undefined);
    else if (verb === 'pause') this.pause(action);
    else if (verb === 'clock') await this.shiftClock(action, disturbance.byMs);
    else if (verb === 'drain' && drains !== undefined) {
      const { view, undrain } = drains.drain(name);
      action.undo = () => {
        undrain();
        return true;
      };
      return view;
    } else if ((verb === 'cut' || verb === 'partition' || verb === 'delay') && proxy !== undefined) {
      const delayMs = verb === 'delay' ? disturbance.byMs : undefined;
      const added = proxy.addFault(name, disturbance.forMs, delayMs, disturbance);
      action.undo = async () => proxy.endFault(await added);
      await added;
    } else throw new Problem('action-not-possible-here', `The launcher of this shop cannot ${verb} ${name}`);
    return undefined;
  }

  private async kill(action: Action, staysDown: boolean): Promise<void> {
    const { supervisor } = this.parts;
    const release = staysDown ? supervisor.keepDown(action.name) : undefined;
    const ended = supervisor.kill(action.name);
    action.undo = () => {
      release?.();
      return staysDown || ended !== undefined;
    };
    this.actions.endAll(({ name, disturbance }) => name === action.name && disturbance.verb === 'pause');
    await ended;
  }

  private async shiftClock(action: Action, byMs: number): Promise<void> {
    const { supervisor, clocks } = this.parts;
    const process = supervisor.planned().find(({ name }) => name === action.name);
    if (clocks === undefined || process === undefined || !hasShiftableClock(process))
      throw new Problem(
        'action-not-possible-here',
        `The launcher of this shop cannot shift the clock of ${action.name}`,
      );
    clocks.shift(action.name, byMs);
    const confirmed = clocks.confirm(process);
    action.undo = async () => {
      // A process that was down at the beginning may have started meanwhile.
      action.offsetMs = (await confirmed) ?? (await clocks.confirm(process));
      clocks.shift(action.name, -byMs);
      await clocks.confirm(process);
      return action.offsetMs !== undefined;
    };
    action.offsetMs = await confirmed;
  }

  private pause(action: Action): void {
    const process = this.parts.supervisor.running().find(({ name }) => name === action.name);
    if (process === undefined) return;
    const frozen = freezeTree(process);
    action.pausedPid = process.pid;
    action.undo = () => {
      if (!this.isPaused(process.pid)) thaw(frozen);
      return frozen.length > 0;
    };
  }
}
