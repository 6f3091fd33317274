import { describeError } from '#client/front-door-client.js';
import type { LauncherClient } from '#client/launcher-client.js';
import type { EvolveReply, EvolveRun } from '#contract/evolve.js';
import { ConsoleProblem } from '../http/console-problem.js';
import type { LiveHub } from '../live/live-hub.js';

const pollIntervalMs = 500;

type Launcher = Pick<LauncherClient, 'evolve' | 'readEvolve' | 'cancelEvolve'>;

interface GrowthParts {
  /** Undefined in containers, and while no shop is ready. */
  readonly launcher: () => Launcher | undefined;
  readonly hub: LiveHub;
  /** Called when another stage has begun to serve. */
  readonly onSwitch: () => void;
}

/** Asks the launcher to evolve the shop, and sends the progress to the pages, also of a run that a terminal began. */
export class Growth {
  private run: EvolveRun | undefined;
  private isPolling = false;
  /** A poll that left before a request of an operator has an older state than its reply. */
  private requestCount = 0;
  private readonly timer = setInterval(() => void this.poll(), pollIntervalMs).unref();

  constructor(private readonly parts: GrowthParts) {}

  get isRunning(): boolean {
    return this.run?.state === 'running';
  }

  /** Whether the running shop has evolved, or has tried to. */
  get hasRun(): boolean {
    return this.run !== undefined;
  }

  /** A refusal is a reply: its text names the way forward. */
  start(to: number): Promise<EvolveReply> {
    return this.request((launcher) => launcher.evolve({ to }));
  }

  cancel(): Promise<EvolveReply> {
    return this.request((launcher) => launcher.cancelEvolve());
  }

  close(): void {
    clearInterval(this.timer);
  }

  private async request(send: (launcher: Launcher) => Promise<EvolveReply>): Promise<EvolveReply> {
    const launcher = this.parts.launcher();
    if (launcher === undefined)
      throw new ConsoleProblem('not-here', 'Only the launcher of a shop on this machine can evolve it');
    const reply = await send(launcher).catch((error: unknown) => {
      throw new ConsoleProblem('shop-unavailable', describeError(error));
    });
    this.requestCount += 1;
    if (!('refused' in reply)) this.update(reply);
    return reply;
  }

  private async poll(): Promise<void> {
    if (this.isPolling || (this.parts.hub.viewers === 0 && !this.isRunning)) return;
    const launcher = this.parts.launcher();
    if (launcher === undefined) {
      if (this.run?.state === 'running')
        this.update({ ...this.run, state: 'failed', error: 'The launcher has ended.' });
      return;
    }
    const { requestCount } = this;
    this.isPolling = true;
    const reply = await launcher.readEvolve().catch(() => undefined);
    this.isPolling = false;
    if (reply !== undefined && requestCount === this.requestCount)
      this.update('refused' in reply ? undefined : reply);
  }

  private update(run: EvolveRun | undefined): void {
    const before = this.run;
    if (JSON.stringify(run) === JSON.stringify(before)) return;
    this.run = run;
    this.parts.hub.publish({ kind: 'evolve', ...(run !== undefined && { run }) });
    if (run?.stage !== before?.stage || run?.state !== before?.state) this.parts.onSwitch();
  }
}
