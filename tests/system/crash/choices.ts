import { seededRandom } from '#protocols/seeded-random.js';

/** Random choices that are the same for the same seed. */
export class Choices {
  private readonly random: () => number;

  constructor(seed: number) {
    this.random = seededRandom(seed);
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.below(choices.length)];
  }

  chance(share: number): boolean {
    return this.below(100) < 100 * share;
  }

  below(limit: number): number {
    return Math.floor(this.random() * limit);
  }
}
