/** Decides from the rounds so far which of the three outcomes holds. docs/reference/comparing.md explains the rule. */
import {
  figureNames,
  figuresOf,
  gainsOf,
  type Block,
  type FigureName,
  type Figures,
  type Gain,
} from './figures.js';

/** The block of each candidate that has run in a round, by the candidate's name. */
export type Round<Measured extends Block = Block> = ReadonlyMap<string, Measured>;

/** `level`: it gains at most the margin in every figure. `open`: the rounds do not tell yet. */
export type Standing = 'better' | 'worse' | 'level' | 'open';

/** A candidate against a rival, in the rounds that both have run. */
export interface Duel {
  readonly standing: Standing;
  readonly rounds: number;
  readonly gains: Readonly<Record<FigureName, Gain>>;
}

export interface Judgement {
  readonly outcome: 'better' | 'equal' | 'unknown';
  readonly baseline: string;
  /** The best first. Empty unless the outcome is `better`. */
  readonly winners: readonly string[];
  /** The candidate that looks best, with or without proof. Undefined if none looks better than the baseline. */
  readonly leader: string | undefined;
  /** The candidates that look better than the baseline. */
  readonly promising: readonly string[];
  /** Each candidate against the baseline. */
  readonly duels: ReadonlyMap<string, Duel>;
}

/** A smaller difference does not matter: a `share` of the baseline's figure, but at least the `floor`. */
export const margins: Readonly<Record<FigureName, { readonly share: number; readonly floor: number }>> = {
  errors: { share: 0.25, floor: 0.002 },
  mean: { share: 0.1, floor: 1 },
  p99: { share: 0.25, floor: 5 },
};

/**
 * The risk of one end of one interval, which the candidates share. It is far below the 2 % of false winners that a
 * whole comparison may have, because the rule looks at three figures after every round. Early looks get less of it,
 * because they differ most from each other. race.test.ts checks the sum.
 */
function riskOfLook(rounds: number): number {
  return 0.0005 * Math.min((rounds / 16) ** 2, 1);
}

export function marginOf(name: FigureName, baseline: number): number {
  return Math.max(margins[name].floor, margins[name].share * baseline);
}

/** Returns 1 for a clear gain, -1 for a clear loss, and otherwise 0. */
export function clearSignOf(name: FigureName, gain: Gain): number {
  const sign = signOf(name, gain.rival, gain.candidate);
  return (sign > 0 && gain.low > 0) || (sign < 0 && gain.high < 0) ? sign : 0;
}

/** True if the interval rules out a gain beyond the margin. */
export function isWithinMargin(name: FigureName, gain: Gain): boolean {
  return Math.min(gain.high, gain.rival) <= marginOf(name, gain.rival);
}

function signOf(name: FigureName, rival: number, candidate: number): number {
  return Math.abs(rival - candidate) > marginOf(name, rival) ? Math.sign(rival - candidate) : 0;
}

/** Errors always come first, because a candidate that fails its slow requests would look fast. */
export function orderOf(by: FigureName): FigureName[] {
  return [...new Set(['errors', by, ...figureNames] as const)];
}

/** Returns the sign of the first figure that differs by more than its margin, with or without proof. */
function leaningOf(rival: Figures, candidate: Figures, by: FigureName): number {
  const signs = orderOf(by).map((name) => signOf(name, rival[name], candidate[name]));
  return signs.find((sign) => sign !== 0) ?? 0;
}

export function blocksOf<Measured extends Block>(
  rounds: readonly Round<Measured>[],
  name: string,
): Measured[] {
  return rounds.flatMap((round) => round.get(name) ?? []);
}

function pairsOf(rounds: readonly Round[], rival: string, candidate: string): [Block[], Block[]] {
  const common = rounds.filter((round) => round.has(rival) && round.has(candidate));
  return [blocksOf(common, rival), blocksOf(common, candidate)];
}

function duelOf([rival, candidate]: [Block[], Block[]], by: FigureName, challengers: number): Duel {
  const gains = gainsOf(rival, candidate, riskOfLook(rival.length) / challengers);
  const order = orderOf(by);
  const first = (signs: readonly number[]): number => signs.find((sign) => sign !== 0) ?? 0;
  const leaning = first(order.map((name) => signOf(name, gains[name].rival, gains[name].candidate)));
  const proven = first(order.map((name) => clearSignOf(name, gains[name])));
  const duel = { rounds: rival.length, gains };
  // A clear figure does not decide while a figure of higher rank points the other way.
  // And the side that surely fails more does not win, however small the difference.
  const failsMore =
    proven > 0
      ? gains.errors.high < 0 || gains.errors.candidate === 1
      : gains.errors.low > 0 || gains.errors.rival === 1;
  if (proven !== 0 && proven === leaning && !failsMore)
    return { ...duel, standing: proven > 0 ? 'better' : 'worse' };
  const isLevel = rival.length > 1 && order.every((name) => isWithinMargin(name, gains[name]));
  return { ...duel, standing: isLevel ? 'level' : 'open' };
}

/**
 * @param names the baseline first; of candidates that look alike, the earlier candidate leads
 * @param by the figure that decides where the figures disagree
 */
export function judge(rounds: readonly Round[], names: readonly string[], by: FigureName): Judgement {
  const [baseline = '', ...others] = names;
  const duel = (rival: string, name: string): Duel => duelOf(pairsOf(rounds, rival, name), by, others.length);
  const duels = new Map(others.map((name) => [name, duel(baseline, name)]));
  const having = (standing: Standing): string[] =>
    others.filter((name) => duels.get(name)?.standing === standing);
  // All blocks of the baseline count here, because a rare fault may have missed the rounds of a candidate.
  const usual = figuresOf(blocksOf(rounds, baseline));
  const looksBetter = (name: string): boolean =>
    !having('worse').includes(name) && leaningOf(usual, figuresOf(blocksOf(rounds, name)), by) > 0;
  const bestOf = (contenders: readonly string[]): string | undefined =>
    contenders.reduce<string | undefined>((best, name) => {
      if (best === undefined) return name;
      const [rival, own] = pairsOf(rounds, best, name);
      // Latencies drift, so only common rounds compare. Errors may be rare, so all rounds count.
      const rank = (blocks: Block[], one: string): Figures => ({
        ...figuresOf(blocks),
        errors: figuresOf(blocksOf(rounds, one)).errors,
      });
      return leaningOf(rank(rival, best), rank(own, name), by) > 0 ? name : best;
    }, undefined);
  const better = having('better');
  const promising = others.filter((name) => better.includes(name) || looksBetter(name));
  const found = { baseline, duels, promising, leader: bestOf(promising) };
  const best = bestOf(better);
  if (best !== undefined) {
    const close = better.filter((name) => name !== best && duel(best, name).standing !== 'worse');
    return { ...found, outcome: 'better', winners: [best, ...close] };
  }
  if (having('open').length > 0 || others.length === 0) return { ...found, outcome: 'unknown', winners: [] };
  if (having('level').length > 0) return { ...found, outcome: 'equal', winners: [] };
  return { ...found, outcome: 'better', winners: [baseline] };
}
