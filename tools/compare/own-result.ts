/** Turns the measurements on a user's servers into the result of `balance compare`. */
import type { AloneResult } from './measure-alone.js';
import { renderCandidate, type CandidateText } from './nginx/candidate.js';
import { noPatch, toPatch, type Patch } from './nginx/edits.js';
import { ejection } from './nginx/harness.js';
import { maxLateShare, type Measurements, type OwnOptions } from './own-comparison.js';
import type { PathCheck } from './replay/check-statuses.js';
import type { Replay } from './replay/plan-replay.js';
import { toRows, type StrategyRow } from './rows.js';
import { sum, type FigureName } from './rule/figures.js';
import { blocksOf, margins, type Judgement } from './rule/judge.js';
import { Tally } from './send-block.js';
import type { NginxBlock } from './test-bed.js';

/** A reason for which the outcome is unknown. */
export type Doubt =
  | { readonly code: 'server-fails' | 'server-died'; readonly server: string; readonly error: string }
  | ({ readonly code: 'replay-differs' } & PathCheck)
  | { readonly code: 'missed-schedule'; readonly text: string }
  | { readonly code: 'all-fail'; readonly error: string }
  | { readonly code: 'cold-caches'; readonly neededSeconds: number }
  | { readonly code: 'too-few-rounds' | 'too-few-requests' | 'noise' };

/** The text is that of the first winner, or with the outcome `equal` of the baseline. It is empty if the outcome is unknown. */
export interface OwnResult
  extends
    CandidateText,
    Patch,
    Pick<Replay, 'leftOut' | 'checks'>,
    Pick<Judgement, 'outcome' | 'winners'>,
    Pick<Measurements, 'rate' | 'lowered' | 'weights' | 'coveredShare' | 'emptyVariables'> {
  readonly upstream: string;
  /** The mean rate of the replayed requests in the log, if it has times. */
  readonly logRate: number | undefined;
  readonly speed: number | undefined;
  /** The servers that get more requests under the baseline than they can serve. `rate` is what they get. */
  readonly overloaded: readonly {
    readonly server: string;
    readonly rate: number;
    readonly capacity: number;
  }[];
  readonly baseline: string;
  readonly by: FigureName;
  readonly margins: typeof margins;
  /** Empty unless the outcome is unknown. */
  readonly doubts: readonly Doubt[];
  readonly nginxVersion: string;
  /** The mean length of a block, and the time before it that is not measured. */
  readonly seconds: number;
  readonly warmUpSeconds: number;
  readonly tookSeconds: number;
  readonly hasCaches: boolean;
  /** The share of the requests that were sent late. */
  readonly lateShare: number;
  readonly servers: readonly AloneResult[];
  readonly strategies: readonly (StrategyRow & CandidateText & NginxLog)[];
}

interface NginxLog {
  /** The commonest complaint in nginx's error log. */
  readonly nginxError: string | undefined;
  /** True if nginx has taken a server out after a failure. */
  readonly hasEjected: boolean;
}

const minRounds = 4;
const maxErrorShare = 0.01;
const noText: CandidateText = { nginxConfig: '', location: [], locationPath: '/', needsNginx: '' };

/** @param fileRate the usable requests per second in the user's file */
export function toOwnResult(
  measured: Measurements,
  options: OwnOptions,
  fileRate: number | undefined,
): OwnResult {
  const { by, nginxVersion, base, own, speed, requests } = options;
  const { alone, race, candidates, rate, lowered, weights, kinds, replay, coveredShare, emptyVariables } =
    measured;
  const rounds = race?.rounds ?? [];
  const blocks = rounds.flatMap((round) => [...round.values()]);
  const lateShare =
    sum(blocks.map(({ late }) => late)) / Math.max(1, sum(blocks.map(({ requests }) => requests)));
  const doubts = findDoubts(measured, lateShare);
  const outcome = doubts.length > 0 ? 'unknown' : (race?.outcome ?? 'unknown');
  const winners = outcome === 'better' ? (race?.winners ?? []) : [];
  const textOf = (name: string | undefined): CandidateText => {
    const candidate = candidates.find((one) => one.name === name);
    return candidate === undefined ? noText : renderCandidate(candidate, nginxVersion);
  };
  const paths = kinds.map(({ name }) => name);
  const rows = race === undefined ? [] : toRows({ ...race, winners }, alone, paths);
  const winner = candidates.find(({ name }) => name === winners[0]);
  const shares = rows.find(({ strategy }) => strategy === race?.baseline)?.servers ?? [];
  return {
    outcome,
    winners,
    baseline: race?.baseline ?? '',
    by,
    margins,
    ...(outcome === 'unknown' ? noText : textOf(winners[0] ?? race?.baseline)),
    ...(winner === undefined ? noPatch : toPatch(base.files, winner.files, !own.includes(winner))),
    upstream: base.upstreamName,
    leftOut: replay.leftOut,
    checks: replay.checks,
    emptyVariables,
    logRate: fileRate && (fileRate * replay.requests.length) / requests.length,
    speed,
    coveredShare,
    overloaded: alone.flatMap(({ name: server, capacity, capacityRange, isAtCeiling }, index) => {
      const offered = rate * (shares[index]?.share ?? 0);
      return isAtCeiling || offered <= (capacityRange?.max ?? capacity)
        ? []
        : { server, rate: offered, capacity };
    }),
    doubts,
    nginxVersion,
    rate,
    lowered,
    weights,
    seconds: sum(blocks.map(({ seconds }) => seconds)) / Math.max(1, blocks.length),
    warmUpSeconds: measured.warmUpMs / 1_000,
    tookSeconds: (performance.now() - measured.beganAtMs) / 1_000,
    hasCaches: measured.cacheWarmUpMs !== undefined,
    lateShare,
    servers: alone,
    strategies: rows.map((row) => ({
      ...row,
      ...textOf(row.strategy),
      ...readLog(blocksOf(rounds, row.strategy)),
    })),
  };
}

function readLog(blocks: readonly NginxBlock[]): NginxLog {
  const reasons = blocks.flatMap(({ complaints }) => complaints.map(({ reason }) => reason));
  const failures = new Tally();
  for (const reason of reasons) if (!reason.startsWith(ejection)) failures.add(undefined, reason);
  return { nginxError: failures.commonestError, hasEjected: failures.count < reasons.length };
}

/** A proven gain stands under any noise. "Equal" also needs a measurement that could have shown a gain. */
function findDoubts(
  { replay, alone, race, died, warmUpMs, cacheWarmUpMs = 0 }: Measurements,
  lateShare: number,
): Doubt[] {
  const differing = replay.checks.filter(({ differs }) => differs);
  if (differing.length > 0) return differing.map((check) => ({ code: 'replay-differs', ...check }));
  if (race === undefined)
    return alone.flatMap(({ name: server, error }) =>
      error === undefined ? [] : { code: 'server-fails', server, error },
    );
  if (died !== undefined) return [{ code: 'server-died', ...died }];
  if (race.outcome === 'better') return [];
  const doubts: Doubt[] = [];
  const totals = [race.baseline, ...race.duels.keys()].map((name) =>
    Tally.of(blocksOf(race.rounds, name).map(({ total }) => total)),
  );
  const isFailing = ({ count, errorCount, overloadCount }: Tally): boolean =>
    count === 0 || overloadCount > maxErrorShare * count || errorCount > count / 2;
  if (totals.every(isFailing))
    doubts.push({ code: 'all-fail', error: totals[0]?.commonestError ?? 'no response' });
  if (lateShare > maxLateShare)
    doubts.push({
      code: 'missed-schedule',
      text: `${Math.round(100 * lateShare)} % of the requests were sent late`,
    });
  if (cacheWarmUpMs > warmUpMs)
    doubts.push({ code: 'cold-caches', neededSeconds: Math.ceil(cacheWarmUpMs / 1_000) });
  if (race.outcome === 'equal') return doubts;
  if (race.rounds.length < minRounds) return [{ code: 'too-few-rounds' }, ...doubts];
  const open = [...race.duels.values()].filter(({ standing }) => standing === 'open');
  const isUnbounded = open.every(({ gains }) => gains.p99.high === Infinity);
  return [...doubts, { code: isUnbounded ? 'too-few-requests' : 'noise' }];
}
