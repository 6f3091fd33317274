import type { RunKind } from '#contract/console/run-kinds.js';
import { describeError } from '#client/front-door-client.js';
import { ConsoleProblem } from '../http/console-problem.js';
import type { RunningShop } from '../shop/running-shop.js';
import type { CommandLine } from './command-line.js';

/** Missing capabilities of a shop can change, for example while it starts. */
const maxAgeMs = 60_000;

interface ReadKinds {
  readonly stage: number | undefined;
  readonly atMs: number;
  readonly kinds: Promise<readonly RunKind[]>;
}

/** The labs and the load test of the running shop. Each reading costs half a second of CPU time. */
export class RunKinds {
  private latest: ReadKinds | undefined;

  constructor(
    private readonly commandLine: Pick<CommandLine, 'isInstalled' | 'read'>,
    private readonly shop: RunningShop,
    private readonly nowMs: () => number = Date.now,
  ) {}

  read(): Promise<readonly RunKind[]> {
    const stage = this.shop.topology?.stage;
    const former = this.latest?.stage === stage ? this.latest : undefined;
    if (former !== undefined && this.nowMs() - former.atMs < maxAgeMs) return former.kinds;
    const kinds = this.list().catch((error: unknown) => {
      if (this.latest === reading) this.latest = former;
      // An old list is better than none.
      if (former === undefined) throw error;
      return former.kinds;
    });
    const reading = { stage, atMs: this.nowMs(), kinds };
    this.latest = reading;
    return kinds;
  }

  private async list(): Promise<readonly RunKind[]> {
    if (!this.commandLine.isInstalled) throw new ConsoleProblem('not-here');
    try {
      return JSON.parse(await this.commandLine.read(['lab', '--list', '--json'])) as RunKind[];
    } catch (error) {
      throw new ConsoleProblem('shop-unavailable', describeError(error));
    }
  }
}
