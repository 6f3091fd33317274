import { z } from 'zod';
import { Failure } from '#client/failure.js';
import { describeError } from '#client/front-door-client.js';
import { LauncherClient } from '#client/launcher-client.js';
import { maxSelfPauseMs } from '#contract/console/pulse.js';
import type { PlannedNode } from '#contract/console/stage-plans.js';
import {
  clockFields,
  cutFields,
  delayFields,
  failFields,
  partitionFields,
  slowFields,
  type Disturbance,
  type ListedDisturbance,
} from '#contract/faults/disturbance.js';
import { ConsoleProblem } from '../http/console-problem.js';
import type { LauncherChannel } from '../launcher/launcher-channel.js';
import type { RunningShop } from '../shop/running-shop.js';
import type { OrderedPauses } from './ordered-pauses.js';

/** Body of `POST /api/processes/:name`. */
export const processActionSchema = z.discriminatedUnion('act', [
  z.strictObject({ act: z.literal('kill'), forMs: slowFields.forMs.optional() }),
  z.strictObject({ act: z.literal('pause'), forMs: z.int().min(1).max(maxSelfPauseMs) }),
  z.strictObject({ act: z.literal('slow'), ...slowFields }),
  z.strictObject({ act: z.literal('fail'), ...failFields }),
  z.strictObject({ act: z.literal('delay'), ...delayFields }),
  z.strictObject({ act: z.literal('cut'), ...cutFields }),
  z.strictObject({ act: z.literal('partition'), ...partitionFields }),
  z.strictObject({ act: z.literal('clock'), ...clockFields }),
  z.strictObject({ act: z.literal('drain') }),
  z.strictObject({ act: z.literal('undrain') }),
]);
export type ProcessAction = z.infer<typeof processActionSchema>;

interface ActionParts {
  readonly shop: RunningShop;
  readonly pauses: OrderedPauses;
  /** PostgreSQL, Redis and nginx at the present stage. */
  readonly servers: () => readonly PlannedNode[];
  readonly launcher: LauncherChannel;
  readonly adminToken: string;
}

/**
 * Carries out an operator's actions on individual processes, such as killing, pausing or draining them. `heal` ends the
 * injected faults and the drains.
 */
export class ProcessActions {
  constructor(private readonly parts: ActionParts) {}

  /** @throws ConsoleProblem */
  async act(name: string, action: ProcessAction): Promise<unknown> {
    const { shop, pauses } = this.parts;
    if (action.act === 'drain' || action.act === 'undrain') return this.drain(name, action.act);
    if (action.act === 'slow' || action.act === 'fail') return shop.act(name, action);
    if (action.act === 'pause') return this.pause(name, action.forMs);
    const { act: verb, ...fields } = action;
    // Without a launcher, a service can still end itself. A paused one would obey only after its pause.
    const endsItself =
      verb === 'kill' && action.forMs === undefined && !this.isServer(name) && !pauses.has(name);
    if (endsItself && this.launcher === undefined) return shop.act(name, { act: 'kill' });
    return this.askLauncher(name, { verb, ...fields } as Disturbance);
  }

  /** @throws ConsoleProblem */
  async pause(name: string, forMs: number): Promise<void> {
    const { shop, pauses } = this.parts;
    if (this.launcher !== undefined || this.isServer(name))
      return this.askLauncher(name, { verb: 'pause', forMs });
    // A process that pauses itself would begin another pause after this one.
    if (pauses.has(name)) return;
    // At once, so that a second request has no effect.
    pauses.add(name, forMs);
    try {
      await shop.act(name, { act: 'pause', forMs });
    } catch (error) {
      pauses.remove(name);
      throw error;
    }
  }

  /** Those of the launcher, also if a command has asked for them. */
  async listDisturbances(): Promise<readonly ListedDisturbance[]> {
    return (await this.launcher?.list()) ?? [];
  }

  /** Ends all faults, lags and drains. A process that has paused itself continues after its time. @throws ConsoleProblem */
  async heal(): Promise<void> {
    const { shop } = this.parts;
    const { control } = shop;
    const [ended = 0] = await Promise.all([this.launcher?.endAll().catch(() => 0), shop.healRequests()]);
    try {
      await Promise.all([
        ...(shop.has('control-plane') ? [control.faults.clearAll(), this.undrainAll()] : []),
        ...(shop.has('database-failover') ? [control.database.clearLags()] : []),
      ]);
    } catch (error) {
      // A process that was kept down is only starting now. Faults that remain stay in the list.
      if (ended === 0) throw new ConsoleProblem('shop-unavailable', describeError(error));
    }
    if (shop.topology === undefined && ended === 0) throw new ConsoleProblem('shop-unavailable');
  }

  private get launcher(): LauncherClient | undefined {
    const { launcher, adminToken } = this.parts;
    return launcher.actions && new LauncherClient(launcher.actions.port, adminToken);
  }

  private async askLauncher(name: string, disturbance: Disturbance): Promise<void> {
    const { launcher } = this;
    if (this.parts.launcher.isChanging) throw new ConsoleProblem('switch-in-progress');
    if (launcher === undefined)
      throw new ConsoleProblem(
        'not-here',
        `Only the launcher of a shop on this machine can ${disturbance.verb} ${name}`,
      );
    try {
      await launcher.begin(name, disturbance);
    } catch (error) {
      const code = error instanceof Failure ? error.code : undefined;
      if (code === 'not-found') throw new ConsoleProblem('unknown-process');
      throw new ConsoleProblem(code === undefined ? 'shop-unavailable' : 'not-here', describeError(error));
    }
  }

  /** Servers cannot pause or end themselves on request. */
  private isServer(name: string): boolean {
    return this.parts.servers().some((server) => server.name === name);
  }

  private async undrainAll(): Promise<void> {
    const { members } = this.parts.shop.control;
    const drained = (await members.list()).members.filter(({ draining }) => draining);
    await Promise.all(drained.map(({ name }) => members.undrain(name)));
  }

  private async drain(name: string, verb: 'drain' | 'undrain'): Promise<void> {
    const { shop } = this.parts;
    if (shop.topology?.processes.some((one) => one.name === name) !== true)
      throw new ConsoleProblem('unknown-process');
    if (!shop.has('control-plane'))
      throw new ConsoleProblem('not-here', 'Only stage 10 has a control plane, which drains processes');
    try {
      await shop.control.members[verb](name);
    } catch (error) {
      if (error instanceof Failure && error.code === 'last-member')
        throw new ConsoleProblem('not-here', `${name} is the last one of its service`);
      throw new ConsoleProblem('shop-unavailable', describeError(error));
    }
  }
}
