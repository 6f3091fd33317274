import type { CommandCheck, LeftOut } from '#contract/console/experiment.js';
import { describeFailure } from '#load/request-outcome.js';
import type { Observation } from '../../figures/observation.js';
import { findHang, listIncidents, type BlamedIncident } from './blame.js';
import {
  describeCheck,
  includesRoute,
  isCandidate,
  nameOf,
  serviceOf,
  type Attempt,
  type Check,
  type Evidence,
  type Incident,
  type Version,
} from './evidence.js';
import { findSlowdown, type Slowdown } from './slowdown.js';
import { textsOfCheck, type Words } from '../../phrases.js';
import { say } from '../../result-phrases.js';

export interface Ruling {
  readonly checks: readonly CommandCheck[];
  /** False if a longer load can still change the result. */
  readonly isFinal: boolean;
  /** The checks that need more right answers. */
  readonly lacking: readonly Check[];
  readonly leftOut: readonly LeftOut[];
  /** True if the customers wait much longer than before the command. The test shoppers may be the reason. */
  readonly isShopSlow: boolean;
}

export interface Finding extends Pick<CommandCheck, 'verdict'> {
  readonly observed: Words;
}

/** A check that a version, or the shop as a whole, has not answered rightly often enough. */
interface Gap {
  readonly check: Check;
  readonly version: Version | undefined;
  readonly answers: number;
  readonly needed: number;
}

/** The times count from the end of the command. docs/reference/watch.md states these limits. */
const settleMs = 30_000;
const probationMs = { usual: 180_000, max: 600_000 } as const;
const minCalmMs = 5_000;
/** For this time, a candidate needs the `wanted` numbers of orders and answers. Then `min` is enough, for a slow shop. */
const wantedForMs = 60_000;
/** The shop keeps failing if this many failures, spread over this time, occur after `settleMs`. */
const lasting = { failures: 3, spanMs: 10_000 } as const;
const ordersNeeded = { wanted: 100, min: 20 } as const;
/** The right answers in a row that a candidate needs for each check. Without a candidate, one answer is enough. */
const answersNeeded = { usual: { wanted: 6, min: 2 }, costly: { wanted: 3, min: 1 } } as const;
/**
 * The load orders only single pieces, so each version also needs its share of the test shoppers' orders. The number
 * falls from `wanted` to `min` within `overMs`, so that a slow shop gets a verdict too.
 */
const purchasesNeeded = {
  ofCandidate: { wanted: 60, min: 5, overMs: 120_000 },
  ofOthers: { wanted: 20, min: 3, overMs: 20_000 },
} as const;
/** Failures that come at intervals count as ended only after a calm of this many times their longest interval. */
const calmPerInterval = 3;

const holds = (observed: Words): Finding => ({ verdict: 'holds', observed });
const fails = (observed: Words): Finding => ({ verdict: 'fails', observed });
const undecided = (observed: Words): Finding => ({ verdict: 'undecided', observed });
const seconds = (ms: number): string => `${Math.round(ms / 1_000)} s`;

/**
 * Decides whether the shop works after the user's command. It passes after a calm period, without a failure, in which
 * every version has handled enough orders, once each candidate has answered all checks of its routes. Each failure
 * starts a new calm period, so that a canary with a small share cannot pass between two of its failures.
 */
export function judgeProbation(evidence: Evidence): Ruling {
  const { nowMs, command, load, differences, versions = [] } = evidence;
  const elapsedMs = nowMs - command.toMs;
  const all = listIncidents(evidence);
  const before = all.filter(({ doneMs }) => doneMs < command.fromMs);
  const isFresh = ({ trouble, code }: Incident): boolean =>
    !before.some((earlier) => earlier.trouble === trouble && earlier.code === code);
  const after = all.filter(({ doneMs }) => doneMs >= command.toMs);
  const late = after.filter(({ blame, dueMs }) => blame !== 'unclear' && dueMs >= command.toMs + settleMs);
  const keepsFailing =
    late.length >= lasting.failures && (late.at(-1)?.doneMs ?? 0) - (late[0]?.doneMs ?? 0) >= lasting.spanMs;
  const defect = versions.some(isCandidate)
    ? after.find((one) => one.blame === 'defect' && one.dueMs >= command.toMs && isFresh(one))
    : undefined;
  const hang = findHang(evidence);
  const wantsMore = elapsedMs < wantedForMs || late.length > 0;
  const gaps = listGaps(evidence, after, wantsMore);

  let serving = keepsFailing ? judgeLastingFailures(late, isFresh) : judgeCalm(evidence, after);
  let routes = judgeRoutes(evidence, gaps, hang);
  if (defect?.route !== undefined) routes = fails(describe(defect));
  else if (defect !== undefined) serving = fails(say.withNewVersion(describe(defect)));
  const slowdown = findSlowdown(evidence);
  if (slowdown !== undefined && serving.verdict !== 'fails') serving = judgeSlowdown(slowdown);
  const checks: CommandCheck[] = [toCheck('serving', serving), toCheck('routes', routes)];
  if (load.plan.kinds.some(({ name }) => name === 'order')) {
    const orders = judgeOrders(evidence, after.at(-1)?.doneMs ?? command.toMs, wantsMore);
    checks.push(toCheck('orders', orders));
  }
  // A canary that the command has removed can still serve for some seconds.
  const isCondemned =
    ((defect ?? hang) !== undefined || slowdown?.isLasting === true) &&
    (versions.some(({ isNew }) => isNew) || elapsedMs >= settleMs);
  const isWrong = differences.length > 0 && elapsedMs > minCalmMs;
  const hasPassed = checks.every(({ verdict }) => verdict === 'holds');
  return {
    checks,
    isFinal: hasPassed || isCondemned || isWrong || keepsFailing || nowMs >= findEndMs(evidence),
    lacking: gaps.map(({ check }) => check),
    leftOut: listLeftOut(evidence, gaps),
    isShopSlow: slowdown !== undefined && slowdown.version === undefined,
  };
}

/**
 * Chance decides which requests reach a canary, and a slow shop gives the shoppers few tries. So the time counts
 * from the last check that a canary has answered rightly for the first time.
 */
function findEndMs({ command, attempts, knownVersions }: Evidence): number {
  let fromMs = command.toMs;
  for (const canary of knownVersions.filter(({ isCanary }) => isCanary)) {
    const answered = new Set<Check>();
    for (const { check, version, trouble, doneMs } of attempts) {
      if (check === undefined || version !== canary || trouble !== undefined || answered.has(check)) continue;
      answered.add(check);
      fromMs = Math.max(fromMs, doneMs);
    }
  }
  return Math.min(fromMs + probationMs.usual, command.toMs + probationMs.max);
}

export function toCheck(
  code: NonNullable<CommandCheck['code']>,
  { verdict, observed }: Finding,
): CommandCheck {
  return { code, verdict, ...textsOfCheck(say[code], observed) };
}

function describe(incident: Incident): Words {
  const { trouble, status, loss, route, check, version } = incident;
  const isEnding = trouble !== 'stalled' && (status ?? loss) !== undefined;
  const what = isEnding ? describeFailure(incident) : trouble.replace('-', ' ');
  const from = version === undefined ? '' : say.from(nameOf(version));
  return say.incident(what, from, route === undefined ? '' : say.on(check ? describeCheck(check) : route));
}

function judgeSlowdown({ version, ms, formerMs, isLasting }: Slowdown): Finding {
  const [now, former] = [Math.round(ms), Math.round(formerMs)];
  const observed =
    version === undefined ? say.slowShop(now, former) : say.slowVersion(nameOf(version), now, former);
  return isLasting ? fails(observed) : undecided(observed);
}

function judgeLastingFailures(late: readonly Incident[], isFresh: (incident: Incident) => boolean): Finding {
  const observed = say.lateFailures(late.length, seconds(settleMs));
  const fresh = late.find(isFresh);
  return fresh ? fails(say.suchAs(observed, describe(fresh))) : undecided(say.asBefore(observed));
}

function judgeCalm({ nowMs, command, load }: Evidence, incidents: readonly BlamedIncident[]): Finding {
  const last = incidents.at(-1);
  const calmMs = nowMs - (last?.doneMs ?? command.toMs);
  const intervalMs = incidents
    .filter(({ blame }) => blame !== 'unclear')
    .reduce((max, one, at, blamed) => Math.max(max, one.doneMs - (blamed[at - 1] ?? one).doneMs), 0);
  const isCalm = calmMs >= Math.max(minCalmMs, Math.min(settleMs, calmPerInterval * intervalMs));
  if (!isCalm && last !== undefined) return undecided(say.recentFailure(describe(last), seconds(calmMs)));
  const unserved = isCalm ? findUnserved(load, nowMs - minCalmMs) : say.recent;
  return unserved === undefined ? holds(say.calmFor(seconds(calmMs))) : undecided(say.unserved(unserved));
}

/** Returns a scenario of which less than half of the requests since `sinceMs` have succeeded. */
function findUnserved({ requests, plan }: Observation['load'], sinceMs: number): string | undefined {
  const recent = requests.filter(({ doneMs }) => doneMs >= sinceMs);
  return plan.kinds.find((_, index) => {
    const own = recent.filter(({ kind }) => kind === index);
    // While prices keep changing, most orders can be rejected for that reason.
    const failed = own.filter(({ outcome, code }) => outcome !== 'success' && code !== 'price-changed');
    const hasSuccess = own.some(({ outcome }) => outcome === 'success');
    return recent.length === 0 || (own.length > 0 && (!hasSuccess || failed.length > own.length / 2));
  })?.name;
}

/** Counts only the answers since the last failure of a check, so that a check that fails now and then stays open. */
function listGaps(
  { checks, attempts, versions = [] }: Evidence,
  incidents: readonly Incident[],
  wantsMore: boolean,
): Gap[] {
  return checks.flatMap((check) => {
    const failure = incidents.findLast((incident) => incident.check === check);
    const right = attempts.filter(
      (one) =>
        one.check === check && one.trouble === undefined && one.doneMs > (failure?.doneMs ?? -Infinity),
    );
    const service = serviceOf(check.route, versions);
    const candidates = servingVersions(versions).filter((one) => one.service === service && isCandidate(one));
    const { wanted, min } = answersNeeded[check.isCostly ? 'costly' : 'usual'];
    const needed = failure !== undefined ? wanted : candidates.length === 0 ? 1 : wantsMore ? wanted : min;
    return (candidates.length === 0 ? [undefined] : candidates).flatMap((version) => {
      const answers = right.filter((one) => version === undefined || one.version === version).length;
      return answers < needed ? { check, version, answers, needed } : [];
    });
  });
}

/** Leaves out the versions that get no requests, because a canary of their service gets all. */
function servingVersions(versions: readonly Version[]): Version[] {
  return versions.filter((version) =>
    versions.every(
      (other) => other === version || other.service !== version.service || other.canaryPercent !== 100,
    ),
  );
}

function judgeRoutes(
  { checks, differences, versions }: Evidence,
  [gap]: readonly Gap[],
  hang: Attempt | undefined,
): Finding {
  const wrong = differences.find(({ route }) => route !== undefined);
  if (wrong !== undefined) return fails(say.wrongAnswer(wrong.route ?? ''));
  if (hang !== undefined) return fails(say.hangs(hang.route ?? ''));
  if (versions === undefined) return undecided(say.unlisted);
  if (gap === undefined)
    return holds(say.checked(checks.length, new Set(checks.map(({ route }) => route)).size));
  const who = gap.version === undefined ? say.theShop : nameOf(gap.version);
  return undecided(say.needsAnswers(who, gap.needed - gap.answers, gap.needed, describeCheck(gap.check)));
}

function judgeOrders(
  { versions, knownVersions, purchases, nowMs, command }: Evidence,
  sinceMs: number,
  wantsMore: boolean,
): Finding {
  if (versions === undefined) return undecided(say.unlisted);
  // A new canary that has vanished since the command has probably crashed.
  const newCanaries = knownVersions.filter(
    ({ isCanary, isNew, orderCounts }) =>
      isCanary && isNew && orderCounts?.some(({ atMs }) => atMs >= command.toMs),
  );
  let fewest = Infinity;
  for (const version of new Set([...servingVersions(versions), ...newCanaries])) {
    const { needsOrders, orderCounts, service } = version;
    // The only version of a service has handled all orders of the test shoppers, even if it does not count them.
    const isAlone = versions.every((other) => other === version || other.service !== service);
    if (!needsOrders || (orderCounts === undefined && isAlone)) continue;
    if (orderCounts === undefined) return undecided(say.uncounted(nameOf(version)));
    const counts = orderCounts.filter(({ atMs }) => atMs >= sinceMs);
    const handled = (counts.at(-1)?.orders ?? 0) - (counts[0]?.orders ?? 0);
    const needed = isCandidate(version) && wantsMore ? ordersNeeded.wanted : ordersNeeded.min;
    if (handled < needed) return undecided(say.needsOrders(nameOf(version), handled, needed));
    fewest = Math.min(fewest, handled);
  }
  const { wanted, min, overMs } = purchasesNeeded[versions.some(isCandidate) ? 'ofCandidate' : 'ofOthers'];
  const percent = Math.min(100, ...versions.flatMap(({ canaryPercent }) => canaryPercent ?? []));
  const ofVersion = Math.max(min, wanted * (1 - (nowMs - command.toMs) / overMs));
  const needed = Math.ceil((ofVersion * 100) / Math.max(1, percent));
  if (purchases < needed) return undecided(say.needsPurchases(purchases, needed));
  return holds(fewest === Infinity ? say.singleVersions : say.ordersEach(fewest));
}

function listLeftOut({ checks, versions = [] }: Evidence, gaps: readonly Gap[]): LeftOut[] {
  const ofVersions = versions.flatMap((version) =>
    version.routes.flatMap((declared): LeftOut[] => {
      const routes = checks.map(({ route }) => route).filter((route) => includesRoute(declared, route));
      if (routes.length === 0) return [{ subject: `${declared} of ${version.service}`, reason: 'no-step' }];
      return routes
        .filter((route) => isCandidate(version) && serviceOf(route, versions) !== version.service)
        .map((route) => ({ subject: `${route} of ${nameOf(version)}`, reason: 'other-service' }));
    }),
  );
  const unanswered = gaps.filter(({ answers }) => answers === 0);
  const all = [
    ...ofVersions,
    ...unanswered.map(({ check }): LeftOut => ({ subject: describeCheck(check), reason: 'no-answer' })),
  ];
  // Two versions of a service have the same routes.
  return [...new Map(all.map((one) => [one.subject, one])).values()];
}
