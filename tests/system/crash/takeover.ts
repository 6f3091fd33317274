import { coordinatorRole } from '#launcher/servers/service-role.js';
import { waitUntil } from '../e2e/wait-until.js';
import type { RunningShop } from './run-case.js';

const activeMs = 30_000;

/**
 * Makes a standby take over. A killed coordinator could restart and win the term before the control plane has
 * sent it the fault for the takeover. So the active coordinator is paused first, and killed afterwards.
 */
export class ProvokedTakeover {
  private silent = false;

  private constructor(private readonly activePid: number) {}

  static async of(shop: RunningShop): Promise<ProvokedTakeover> {
    const pid = await waitUntil('an active coordinator', activeMs, async () => {
      const coordinators = shop.processes().filter(({ name }) => name.startsWith('coordinator'));
      const roles = await Promise.all(coordinators.map(({ port }) => coordinatorRole(port)));
      return coordinators[roles.findIndex((role) => role?.startsWith('active'))]?.pid;
    });
    return new ProvokedTakeover(pid);
  }

  /** SIGSTOP: the active coordinator no longer renews its lease. */
  silence(): void {
    this.silent = true;
    process.kill(this.activePid, 'SIGSTOP');
  }

  /** The launcher restarts it. */
  kill(): void {
    if (this.silent) process.kill(this.activePid, 'SIGKILL');
    this.silent = false;
  }
}
