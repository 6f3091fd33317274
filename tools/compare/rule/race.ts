/**
 * Measures candidates in rounds of short blocks, until the answer is clear or the time is up. The candidates share
 * their servers, so they take turns in a random order, as in a switchback experiment.
 */
import { uniform } from '#load/schedule/request-mix.js';
import { figuresOf, sum, type Block, type FigureName } from './figures.js';
import { blocksOf, judge, margins, type Judgement, type Round } from './judge.js';

export interface Turn {
  /** From 1. All blocks of a round get the same requests. */
  readonly round: number;
  readonly seconds: number;
}

/** What a race runs on. */
export interface Track<Measured extends Block> {
  /** The baseline first. Asked before each round, because the measurements may suggest further candidates. */
  names(): readonly string[];
  measure(name: string, turn: Turn): Promise<Measured>;
  /** Called after each round. Returns false to end the race. */
  goesOn?(round: number, judgement: Judgement): boolean;
  /** Time since the comparison began. */
  elapsedMs(): number;
}

export interface RaceOptions {
  readonly by: FigureName;
  readonly seed: number;
  readonly budgetMs: number;
  /** The length of the first blocks. Later blocks are longer. */
  readonly firstSeconds: number;
  /** The length of every block, if the user has chosen it. */
  readonly seconds?: number | undefined;
  /** Runs every candidate exactly this often, whatever the time. */
  readonly rounds?: number | undefined;
}

export interface Race<Measured extends Block> extends Judgement {
  readonly rounds: readonly Round<Measured>[];
}

export const defaultBudgetMs = 180_000;
/** Each candidate runs this often before it may pause. Two rounds must do if they have taken a third of the time. */
const screeningRounds = 4;
/** A further candidate runs this often beside the leader, in case its first blocks were unlucky. Bursts are too rare to share. */
const guestEveryRounds = 3;
/** No race ends within this share of its time, because a stall or a burst of errors needs time to occur. */
const minTimeShare = 1 / 3;
/** Short blocks rank the candidates early. Longer blocks lose less time between them, and show queues that grow slowly. */
const growth = { everyRounds: 3, maxFactor: 5 } as const;
/** A request that takes this many times the p99, and this much longer, hints at a stall that the baseline has missed. */
const spike = { factor: 5, minMs: 200 } as const;
/** A burst of errors that spans several blocks gives several comparisons. A stall cannot, because its block awaits its end. */
const factorForBursts = 0.3;
/** `newPicker()` and the schedule use the numbers below. */
const purposes = { order: 5, length: 6 } as const;

export async function race<Measured extends Block>(
  track: Track<Measured>,
  options: RaceOptions,
): Promise<Race<Measured>> {
  const { by, seed, budgetMs, firstSeconds } = options;
  const rounds: Round<Measured>[] = [];
  let judgement = judge(rounds, track.names(), by);
  /** The time that a block of the latest round has needed beyond its measurement. */
  let overheadMs = 0;
  for (let round = 1; round <= (options.rounds ?? Infinity); round++) {
    const beganMs = track.elapsedMs();
    const isEarly = beganMs < minTimeShare * budgetMs;
    const isTimed = options.rounds === undefined;
    const names = isTimed ? chooseRunners(track.names(), rounds, judgement, isEarly) : track.names();
    if (names.length === 0) break;
    const seconds = options.seconds ?? firstSeconds * chooseFactor(rounds, seed);
    if (isTimed && round > 1 && beganMs + names.length * (1_000 * seconds + overheadMs) > budgetMs) break;
    const blocks = new Map<string, Measured>();
    for (const name of shuffle(names, seed, round))
      blocks.set(name, await track.measure(name, { round, seconds }));
    overheadMs = (track.elapsedMs() - beganMs) / names.length - 1_000 * seconds;
    rounds.push(blocks);
    judgement = judge(rounds, track.names(), by);
    if (track.goesOn?.(round, judgement) === false) break;
  }
  return { ...judge(rounds, track.names(), by), rounds };
}

/** Returns the candidates of the next round, or none if the answer is clear. The time goes where it decides most. */
function chooseRunners(
  [baseline = '', ...others]: readonly string[],
  rounds: readonly Round[],
  { outcome, leader, promising, winners, duels }: Judgement,
  isEarly: boolean,
): string[] {
  const unscreened = others.filter((name) => blocksOf(rounds, name).length < (isEarly ? screeningRounds : 2));
  if (rounds.length === 0 || unscreened.length > 0) return [baseline, ...unscreened];
  const having = (...standings: readonly string[]): string[] =>
    others.filter((name) => standings.includes(duels.get(name)?.standing ?? 'open'));
  if (leader !== undefined && having('better').includes(leader))
    return isEarly ? [baseline, ...promising] : [];
  if (leader !== undefined) {
    const byBlocks = (one: string, other: string): number =>
      blocksOf(rounds, one).length - blocksOf(rounds, other).length;
    const guests =
      rounds.length % guestEveryRounds === 0 && !hasBursts(rounds)
        ? having('open', 'better').filter((name) => name !== leader)
        : [];
    return [baseline, leader, ...guests.sort(byBlocks).slice(0, 1)];
  }
  if (outcome === 'unknown') return [baseline, ...having('open')];
  if (winners.includes(baseline)) return isEarly ? [baseline, ...others] : [];
  return isEarly || hasIncident(rounds) ? [baseline, ...having('level')] : [];
}

/** Returns the length of the next blocks, as a multiple of the first length. */
function chooseFactor(rounds: readonly Round[], seed: number): number {
  const grown = Math.min(growth.maxFactor, Math.ceil((rounds.length + 1) / growth.everyRounds));
  // Rounds of one length could fall into step with a periodic stall.
  const jitter = 0.75 + 0.5 * uniform(seed, rounds.length, purposes.length);
  return jitter * (hasBursts(rounds) ? factorForBursts : grown);
}

const allBlocks = (rounds: readonly Round[]): Block[] => rounds.flatMap((round) => [...round.values()]);

/** True if errors matter, and most blocks have none. */
function hasBursts(rounds: readonly Round[]): boolean {
  const blocks = allBlocks(rounds);
  const failing = blocks.filter(({ errors }) => errors > 0);
  const [errors, requests] = [sum(failing.map((one) => one.errors)), sum(blocks.map((one) => one.requests))];
  return failing.length < blocks.length / 2 && errors > margins.errors.floor * requests;
}

/** True if some block had a rare event, so that "equal" would be premature while there is time. */
function hasIncident(rounds: readonly Round[]): boolean {
  const blocks = allBlocks(rounds);
  const { p99 } = figuresOf(blocks);
  const limitMs = Math.max(spike.factor * p99, p99 + spike.minMs);
  return hasBursts(rounds) || blocks.some(({ latenciesMs }) => (latenciesMs.at(-1) ?? 0) > limitMs);
}

function shuffle(names: readonly string[], seed: number, round: number): string[] {
  const keyed = names.map((name, index) => ({
    name,
    key: uniform(seed, 256 * round + index, purposes.order),
  }));
  return keyed.sort((one, other) => one.key - other.key).map(({ name }) => name);
}
