import { seededRandom } from '../seeded-random.js';
import { Chooser, type Choice } from './chooser.js';
import type { ClientStrategy } from './strategy.js';
import type { Target } from './target.js';

/** Instances a, b, c … with these weights. */
export function targetsOf(...weights: readonly number[]): Target[] {
  return weights.map((weight, index) => ({ address: String.fromCharCode(97 + index), weight }));
}

/** Chooser with its own clock and random numbers. Each instance responds after a fixed time. */
export class ChooserForTest {
  readonly chooser: Chooser;
  readonly unusable = new Set<string>();
  private readonly random: () => number;
  private readonly under: {
    readonly address: string;
    readonly sinceMs: number;
    readonly endsAtMs: number;
  }[] = [];
  private nowMs = 0;

  constructor(
    strategy: ClientStrategy,
    targets: readonly Target[],
    options: { readonly self?: string; readonly seed?: number } = {},
  ) {
    this.chooser = new Chooser(strategy, options.self ?? 'order-1');
    this.chooser.update(targets);
    this.random = seededRandom(options.seed ?? 1);
  }

  choose(key = ''): string | undefined {
    const choice: Choice = {
      key,
      nowMs: this.nowMs,
      random: this.random,
      isUsable: (address) => !this.unusable.has(address),
    };
    return this.chooser.choose(choice);
  }

  /** Distribution of `count` requests, one every `everyMs`, if each instance needs the given time. */
  shares(count: number, tookMs: (address: string) => number = () => 0, everyMs = 1): Map<string, number> {
    const counts = new Map<string, number>();
    for (let request = 0; request < count; request += 1) {
      this.nowMs += everyMs;
      this.endWhatIsOver();
      const address = this.choose(`key ${request}`);
      if (address === undefined) continue;
      counts.set(address, (counts.get(address) ?? 0) + 1);
      this.chooser.begun(address);
      this.under.push({ address, sinceMs: this.nowMs, endsAtMs: this.nowMs + tookMs(address) });
    }
    return counts;
  }

  private endWhatIsOver(): void {
    const { nowMs } = this;
    for (let index = this.under.length - 1; index >= 0; index -= 1) {
      const request = this.under[index];
      if (request === undefined || request.endsAtMs > nowMs) continue;
      this.under.splice(index, 1);
      this.chooser.ended(request.address, { tookMs: request.endsAtMs - request.sinceMs, ok: true, nowMs });
    }
  }
}
