import { isDeepStrictEqual } from 'node:util';
import { countHandled, isOneClient, isSplitByHash, shareOf } from '#contract/console/balancing-comparison.js';
import type { BalancedInstance, Conditions, RankedSetting, Ranking } from '#contract/console/balancing.js';
import { countSlow, slowLimitMs, sumOf } from '#contract/console/latencies.js';
import { beats, findWinners, minRounds, rangeOf, type RoundRange } from '#load/compare-rounds.js';
import { fullWeight } from '#protocols/balancing/strategy.js';
import type { Round } from './history.js';
import { figuresOf } from './tally.js';

/** A loser's share must exceed 1.5 times the winner's share, plus 5 percentage points. */
const margin = { share: 0.5, noise: 0.1 };
/** Shares of failures or of traffic that differ by no more count as equal. */
const sameShare = 0.05;
/** A larger share of slow or failed requests that no fault explains shows an overloaded shop or a busy machine. */
const maxUnexplainedShare = 0.1;
/** An order can call an instance several times, and a single slow call makes the order slow. */
const maxCallsPerOrder = 3;
/** A close loser gets the most rounds, because noise can only make a setting look worse. */
export const closeLoserRounds = 3;
/** The load misses a service that handles a smaller share of the requests, so its faults do not count. */
const minReachedShare = 0.05;
/** With fewer requests in flight, a slow instance has no queue that a strategy could see. */
const minInFlight = 2;
const slowLimitsMs = [25, 50, slowLimitMs, 200] as const;

/** The range is that of the share of slow or failed requests. */
interface Candidate extends RoundRange {
  readonly setting: RankedSetting;
  /** True if the faults explain the slow and failed requests of at least one round. */
  readonly hasCalmRound: boolean;
}

/**
 * Ranks the settings that were measured under the load and the faults of `current`. As in `tristate run`, the rule
 * compares rounds, because the requests of one round all suffer from the same noise. docs/reference/comparing.md has examples.
 */
export function rank(
  all: readonly Round[],
  current: Conditions,
  instances: readonly BalancedInstance[],
): Ranking {
  const roundsUnder = (faults: Conditions['faults']): Round[] =>
    all.filter(({ conditions }) =>
      isDeepStrictEqual(
        [conditions.stage, conditions.load, conditions.faults],
        [current.stage, current.load, faults],
      ),
    );
  const baseline = roundsUnder([]).slice(-2);
  const limitMs = chooseSlowLimit(baseline, current);
  const groups = new Map<string, Round[]>();
  for (const round of roundsUnder(current.faults)) {
    const key = JSON.stringify([round.conditions.strategy, round.conditions.balancing]);
    groups.set(key, [...(groups.get(key) ?? []), round]);
  }
  const candidates = [...groups.values()]
    .flatMap((rounds) => toCandidate(rounds, limitMs, instances) ?? [])
    .sort((left, right) => left.setting.badShare - right.setting.badShare);
  const ranked = candidates.filter(({ setting }) => setting.note === undefined);
  const isOverloaded =
    baseline.length > 0 && baseline.every((round) => badShareOf(round, limitMs) > maxUnexplainedShare);
  const { verdict, note, noted } = isOverloaded ? overloaded : judge(ranked);
  const isUnderloaded =
    verdict === 'tie' &&
    current.faults.some(({ verb }) => verb === 'slow') &&
    roundsUnder(current.faults).every(({ tally }) => tally.latencies.sumMs < minInFlight * tally.durationMs);
  const settings = [...ranked, ...candidates.filter((candidate) => !ranked.includes(candidate))].map(
    (candidate) => (noted.includes(candidate) ? { ...candidate.setting, note } : candidate.setting),
  );
  return { verdict: isUnderloaded ? 'underloaded' : verdict, slowLimitMs: limitMs, settings };
}

interface Judgement extends Pick<Ranking, 'verdict'>, Pick<RankedSetting, 'note'> {
  /** The candidates that get the note. */
  readonly noted: readonly Candidate[];
}

const overloaded: Judgement = { verdict: 'overloaded', noted: [] };

/** Names the winners only when all other candidates have lost, so that noise cannot take a deserved star away. */
function judge(ranked: readonly Candidate[]): Judgement {
  if (ranked.length < 2) return { verdict: 'open', noted: [] };
  // A setting cannot win with more failures, so that an instance that fails fast does not look good.
  const minFailedShare = Math.min(...ranked.map(({ setting }) => setting.failedShare));
  const winners = findWinners(ranked, margin).filter(
    ({ setting }) => setting.failedShare <= minFailedShare + sameShare,
  );
  const lows = ranked.map(({ low }) => low);
  const middle = (Math.min(...lows) + Math.max(...lows)) / 2;
  const isProven = (one: Candidate): boolean => {
    if (winners.includes(one)) return one.setting.rounds >= minRounds;
    if (!one.hasCalmRound) return false;
    if (winners.length === 0) return !ranked.some((other) => beats(rangeOf([one.low]), other, margin));
    const hasRounds = one.low >= middle || one.setting.rounds >= closeLoserRounds;
    return hasRounds && winners.some((winner) => beats(winner, one, margin));
  };
  const unproven = ranked.filter((one) => !isProven(one));
  if (unproven.length > 0) return { verdict: 'noise', note: 'close', noted: unproven };
  return { verdict: winners.length > 0 ? 'winner' : 'tie', note: 'best', noted: winners };
}

function toCandidate(
  rounds: readonly Round[],
  limitMs: number,
  instances: readonly BalancedInstance[],
): Candidate | undefined {
  const faults = rounds[0]?.conditions.faults ?? [];
  const peersOf = (service = 'inventory'): BalancedInstance[] =>
    instances.filter((instance) => instance.service === service);
  const spans = rounds.map(({ tally }) => figuresOf(tally));
  const minHandled = minReachedShare * sumOf(spans.map(({ requests }) => requests));
  const faulty = instances.filter(
    ({ name, service }) =>
      faults.some((fault) => fault.name === name) && countHandled(spans, peersOf(service)) >= minHandled,
  );
  const measured = rounds
    .map((round) => {
      const figures = figuresOf(round.tally);
      const shares = faulty.map((instance) => shareOf([figures], instance, peersOf(instance.service)));
      const faultyShare = Math.min(1, sumOf(shares));
      return { ...round, ...figures, share: badShareOf(round, limitMs), faultyShare };
    })
    .sort((left, right) => left.share - right.share);
  const typical = measured[Math.floor(measured.length / 2)];
  if (typical === undefined) return undefined;
  const { conditions, share, faultyShare, queued, meanMs, p99Ms } = typical;
  // Another tool's orders show in the calls between the services.
  const hasCalls = countHandled([typical], instances) > 2 * typical.requests;
  const calls = conditions.load?.scenario === 'order' || hasCalls ? maxCallsPerOrder : 1;
  // nginx chooses only the instance that takes an order. The other instances get their part over gRPC.
  const isBehindOrder = calls > 1 && faulty.some(({ service }) => service !== 'order');
  const isHashed = isSplitByHash(
    isBehindOrder ? conditions.balancing?.grpc : conditions.strategy,
    conditions,
  );
  const luck = isHashed ? luckOf(faultyShare, conditions, faulty, instances) : undefined;
  const isUneven = luck !== undefined || faults.length === 0;
  const setting: RankedSetting = {
    conditions,
    rounds: rounds.length,
    badShare: share,
    failedShare: typical.failed / typical.requests,
    faultyShare,
    queued,
    meanMs,
    p99Ms,
    note: isUneven && isOneClient(typical, peersOf(faulty[0]?.service)) ? 'oneClient' : luck,
  };
  // Noise only makes a setting look worse. So it loses only by the requests that went to a faulty instance, and it wins
  // by its calm rounds if it has enough.
  const calm = measured.filter((round) => round.share <= calls * round.faultyShare + maxUnexplainedShare);
  const { low } = rangeOf(measured.map((round) => Math.min(round.share, round.faultyShare)));
  const { high } = rangeOf((calm.length >= minRounds ? calm : measured).map((round) => round.share));
  return { setting, low, high, hasCalmRound: calm.length > 0 };
}

/** Compares the traffic that a hash gave the faulty instances with the share that their weights give them. */
function luckOf(
  faultyShare: number,
  { balancing }: Conditions,
  faulty: readonly BalancedInstance[],
  instances: readonly BalancedInstance[],
): 'lucky' | 'unlucky' | undefined {
  const weightOf = ({ name }: BalancedInstance): number => balancing?.weights[name] ?? fullWeight;
  const fairShares = faulty.map(
    (one) => weightOf(one) / sumOf(instances.filter(({ service }) => service === one.service).map(weightOf)),
  );
  const excess = faultyShare - Math.min(1, sumOf(fairShares));
  return Math.abs(excess) <= sameShare ? undefined : excess < 0 ? 'lucky' : 'unlucky';
}

/** Returns a limit well above the latency without a fault, and below the delay of a slow instance if possible. */
function chooseSlowLimit(baseline: readonly Round[], { faults }: Conditions): number {
  const p90sMs = baseline.map(({ tally }) => figuresOf(tally).p90Ms ?? 0);
  const halfDelaysMs = faults.map(({ byMs = Infinity }) => byMs / 2);
  const minLimitMs = Math.max(
    p90sMs.length > 0 ? 2 * Math.min(...p90sMs) : 0,
    Math.min(slowLimitMs, ...halfDelaysMs),
  );
  return slowLimitsMs.find((limitMs) => limitMs >= minLimitMs) ?? Math.max(...slowLimitsMs);
}

function badShareOf({ tally }: Round, limitMs: number): number {
  return (countSlow(tally.latencies, limitMs) + tally.failed) / figuresOf(tally).requests;
}
