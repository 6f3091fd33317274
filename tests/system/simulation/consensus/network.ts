import type { Random } from '../kernel/random.js';
import type { VirtualTime } from './virtual-time.js';

export interface NetworkConditions {
  readonly minDelayMs: number;
  readonly maxDelayMs: number;
  /** Probabilities of a message. A late one takes up to `lateMs` more, and others overtake it. */
  readonly loss: number;
  readonly repeats: number;
  readonly late: number;
  readonly lateMs: number;
}

export const calmNetwork: NetworkConditions = {
  minDelayMs: 0.5,
  maxDelayMs: 1,
  loss: 0,
  repeats: 0,
  late: 0,
  lateMs: 0,
};

/** Delivers messages between members, under conditions that can change at any time. */
export class SimulatedNetwork {
  conditions = calmNetwork;
  /** Interrupted directions, as `from>to`. */
  private readonly cuts = new Set<string>();

  constructor(
    private readonly time: VirtualTime,
    private readonly random: Random,
  ) {}

  /** Interrupts one direction; the other one remains. */
  cut(from: string, to: string): void {
    this.cuts.add(`${from}>${to}`);
  }

  join(from: string, to: string): void {
    this.cuts.delete(`${from}>${to}`);
  }

  joinAll(): void {
    this.cuts.clear();
  }

  /** A message is lost if the direction is interrupted when it is sent, or when it arrives. */
  send(from: string, to: string, arrive: (isLost: boolean) => void): void {
    const { random } = this;
    const { loss, repeats } = this.conditions;
    if (this.isCut(from, to) || random.chance(loss)) return arrive(true);
    const copies = random.chance(repeats) ? 2 : 1;
    for (let copy = 0; copy < copies; copy++)
      this.time.plan(this.drawDelayMs(), () => arrive(this.isCut(from, to)));
  }

  private drawDelayMs(): number {
    const { minDelayMs, maxDelayMs, late, lateMs } = this.conditions;
    const delayMs = this.random.between(minDelayMs, maxDelayMs);
    return this.random.chance(late) ? delayMs + this.random.between(0, lateMs) : delayMs;
  }

  private isCut(from: string, to: string): boolean {
    return this.cuts.size > 0 && this.cuts.has(`${from}>${to}`);
  }
}
