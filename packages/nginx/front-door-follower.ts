import { setTimeout as delay } from 'node:timers/promises';
import { acceptView, type View } from '#contract/membership/view.js';
import { renderFrontDoor, type FrontDoor } from './front-door.js';
import { servicesUnderPressure } from './limits.js';
import { followView, type FollowingDoor } from './upstreams-of-view.js';

/** A running nginx, in any environment. */
export interface Nginx {
  /** @returns nginx's error for the configuration, or undefined if it is valid */
  test(configuration: string): Promise<string | undefined>;
  /** Lets clients leave their connections before a reload, if nginx would close these connections at once. */
  releaseClients?(): Promise<void>;
  /** Applies a tested configuration. Requests in flight finish under the previous one. */
  reload(configuration: string): void;
  /** Reports overloaded services to nginx, which needs no reload for it. */
  press(services: readonly string[]): void;
}

interface FollowerOptions extends FollowingDoor {
  readonly nginx: Nginx;
  readonly onLine: (text: string) => void;
  /** Minimum time between two reloads, since each starts new workers. */
  readonly pauseMs?: number;
}

const minPauseMs = 500;

/**
 * Keeps the upstreams of nginx equal to the view of the control plane. It tests each configuration first, and
 * reloads nginx only after a change and at most twice a second. While the control plane is unavailable, nginx
 * keeps its upstreams.
 */
export class FrontDoorFollower {
  private view: View | undefined;
  private inForce: string;
  private rejected = '';
  private working = false;
  private closed = false;

  constructor(private readonly options: FollowerOptions) {
    this.inForce = renderFrontDoor(options.planned);
  }

  /** Call this with each view. Old views are ignored. */
  followView(told: View): void {
    const accepted = acceptView(this.view, told);
    if (accepted === undefined || accepted === this.view) return;
    this.view = accepted;
    this.press(accepted);
    if (!this.working) void this.follow();
  }

  close(): void {
    this.closed = true;
  }

  private press(view: View): void {
    try {
      this.options.nginx.press(servicesUnderPressure(followView(this.options, view)));
    } catch (error) {
      this.options.onLine(`! cannot report overloaded services to nginx: ${String(error)}`);
    }
  }

  private async follow(): Promise<void> {
    this.working = true;
    try {
      for (let next = this.wanted(); next !== undefined && !this.closed; next = this.wanted()) {
        await this.apply(next.text, next.door);
        await delay(this.options.pauseMs ?? minPauseMs);
      }
    } finally {
      this.working = false;
    }
  }

  /** The configuration that is not applied yet. */
  private wanted(): { text: string; door: FrontDoor } | undefined {
    const { view } = this;
    if (view === undefined) return undefined;
    const door = followView(this.options, view);
    const text = renderFrontDoor(door);
    if (text === this.inForce || text === this.rejected) return undefined;
    return { text, door: { ...door, viewStamp: `${view.epoch}.${view.version}` } };
  }

  private async apply(text: string, door: FrontDoor): Promise<void> {
    const { nginx, onLine } = this.options;
    const stamped = renderFrontDoor(door);
    try {
      if (nginx.releaseClients !== undefined) await nginx.releaseClients();
      if (this.closed) return;
      const complaint = await nginx.test(stamped);
      if (complaint === undefined) {
        nginx.reload(stamped);
        this.inForce = text;
        return;
      }
      onLine(`! nginx would not take its new configuration and keeps the one it has: ${complaint}`);
    } catch (error) {
      onLine(`! nginx could not be told of a change: ${String(error)}`);
    }
    this.rejected = text;
  }
}
