import type { CommandCheck } from '#contract/console/experiment.js';
import { describeFailure } from '#load/request-outcome.js';
import type { Observation, Request } from '../../figures/observation.js';
import { shed, slowResponseMs, timedOut } from '../idle-estimates.js';
import { nameOf, type Version } from './version-work.js';

/** A failed request, or a failure that the shop has hidden from its customers. Times use the load's clock. */
export interface Incident {
  /** For a request, the text of `describeFailure`. */
  readonly reason: string;
  readonly dueMs: number;
  readonly doneMs: number;
}

export interface Reading {
  readonly nowMs: number;
  readonly load: Observation['load'];
  /** The failed requests of the test shoppers. */
  readonly incidents: readonly Incident[];
  /** The versions that run now. Undefined if the shop does not list them. */
  readonly versions: readonly Version[] | undefined;
  /** The number of orders that the test shoppers have placed and checked. */
  readonly purchases: number;
}

export interface Ruling {
  readonly checks: readonly CommandCheck[];
  /** False if a longer load can still change the result. */
  readonly isFinal: boolean;
}

/** The times count from the end of the command. docs/experiments.md states these limits. */
const settleMs = 30_000;
const maxProbationMs = 180_000;
export const minCalmMs = 5_000;
/** The shop keeps failing if this many failures, spread over this time, occur after `settleMs`. */
const lasting = { failures: 3, spanMs: 10_000 } as const;
/** Each version needs `min` orders. A canary or a new version needs `wanted` orders during the first `wantedForMs`. */
const orders = { min: 20, wanted: 100, wantedForMs: 60_000 } as const;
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

/** The load cannot tell whether these rejections are right. The customers' books check them. */
const ordinaryRejection = /^409 (out-of-stock|price-changed)/;
const unanswered = /^(timeout|504)/;
/** A busy machine does not cause these failures. */
const bug = /^(500|503 injected|40[0-5]|422|wrong|restart)/;

export const isCandidate = ({ isCanary, isNew }: Version): boolean => isCanary || isNew;

/**
 * Decides whether the shop works after the user's command. It passes after a calm period, without a failure, in which
 * every version has handled enough orders. Each failure starts a new calm period, so that a canary with a small share
 * cannot pass between two of its failures.
 */
export class Probation {
  /** The counters of each version at each reading. */
  private readonly samples = new Map<
    Version,
    { atMs: number; orders: number; failures: number; restarts: number }[]
  >();
  private readonly hiddenIncidents: Incident[] = [];

  /** @param command when the command began, and when the time for settling began */
  constructor(private readonly command: { readonly fromMs: number; readonly toMs: number }) {}

  rule(reading: Reading): Ruling {
    const { nowMs, load, versions = [] } = reading;
    const { fromMs, toMs } = this.command;
    for (const version of versions) this.sample(version, nowMs);
    const all = this.listIncidents(reading);
    const after = all.filter(({ doneMs }) => doneMs >= toMs);
    const calmSinceMs = after.at(-1)?.doneMs ?? toMs;
    const blamed = after.filter(({ isExcused }) => !isExcused);
    const intervalMs = blamed.reduce(
      (max, one, at) => Math.max(max, one.doneMs - (blamed[at - 1] ?? one).doneMs),
      0,
    );
    const isCalm =
      nowMs - calmSinceMs >= Math.max(minCalmMs, Math.min(settleMs, calmPerInterval * intervalMs));
    const late = blamed.filter(({ dueMs }) => dueMs >= toMs + settleMs);
    const keepsFailing =
      late.length >= lasting.failures &&
      (late.at(-1)?.doneMs ?? 0) - (late[0]?.doneMs ?? 0) >= lasting.spanMs;
    const reasonsBefore = new Set(all.filter(({ doneMs }) => doneMs < fromMs).map(({ reason }) => reason));
    const unserved = findUnserved(load, Math.max(calmSinceMs, nowMs - minCalmMs));

    let serving: Omit<CommandCheck, 'text'> = {
      verdict: 'holds',
      observed: `for the last ${seconds(nowMs - calmSinceMs)}`,
    };
    const defect = findDefect(
      after.filter(({ reason, dueMs }) => dueMs >= toMs && !reasonsBefore.has(reason)),
      versions,
    );
    // A canary that the command has removed can still serve for some seconds.
    const isCondemned =
      defect !== undefined && (versions.some(({ isNew }) => isNew) || nowMs >= toMs + settleMs);
    if (defect !== undefined)
      serving = { verdict: 'fails', observed: `“${defect.reason}” with a new version` };
    else if (keepsFailing) {
      const fresh = late.find(({ reason }) => !reasonsBefore.has(reason));
      const observed = `${late.length} failures more than ${seconds(settleMs)} after the command, such as “${(fresh ?? late[0])?.reason}”`;
      serving = fresh
        ? { verdict: 'fails', observed }
        : { verdict: 'undecided', observed: `${observed}, as before the command` };
    } else if (!isCalm && after.length > 0)
      serving = {
        verdict: 'undecided',
        observed: `the last failure, “${after.at(-1)?.reason}”, is only ${seconds(nowMs - calmSinceMs)} old`,
      };
    else if (!isCalm || unserved !== undefined)
      serving = { verdict: 'undecided', observed: `too few ${unserved ?? 'recent'} requests succeeded` };

    const checks: CommandCheck[] = [{ text: 'the shop serves after the command', ...serving }];
    const wantsMore = nowMs - toMs < orders.wantedForMs || late.length > 0;
    if (load.plan.kinds.some(({ name }) => name === 'order'))
      checks.push({
        text: 'every version has handled enough orders',
        ...this.checkOrders(reading, calmSinceMs, wantsMore),
      });
    const hasPassed = checks.every(({ verdict }) => verdict === 'holds');
    return { checks, isFinal: hasPassed || isCondemned || keepsFailing || nowMs - toMs >= maxProbationMs };
  }

  /** Records the counters. Retries can hide a candidate's errors and crashes from the customers, but they count. */
  private sample(version: Version, atMs: number): void {
    const samples = this.samples.get(version) ?? [];
    const next = { atMs, orders: 0, failures: 0, ...version.work, restarts: version.restarts };
    const last = samples.at(-1) ?? next;
    this.samples.set(version, [...samples, next]);
    const kind =
      next.restarts > last.restarts ? 'restart' : next.failures > last.failures ? 'error' : undefined;
    if (kind !== undefined && isCandidate(version))
      this.hiddenIncidents.push({ reason: `${kind} of ${nameOf(version)}`, dueMs: last.atMs, doneMs: atMs });
  }

  /**
   * Returns the failures in the order of their end. A failure is excused if the whole shop was slow at its time: it ends
   * a calm period, but does not fail the run. Excused overload is left out, unless a candidate may be hanging.
   */
  private listIncidents({ load, incidents, versions = [] }: Reading): (Incident & { isExcused: boolean })[] {
    const ofLoad = load.requests
      .filter(({ outcome }) => outcome !== 'success')
      .map((request) => ({ ...request, reason: describeFailure(request) }))
      .filter(({ reason }) => !ordinaryRejection.test(reason));
    // A hanging instance slows orders too, so only slow reads show a busy machine. But the shop sheds its reads first.
    const {
      requests,
      plan: { kinds },
    } = load;
    const reads = requests.filter(({ kind }) => kinds.length === 1 || kinds[kind]?.name !== 'order');
    const [ofAll, ofReads] = [findSlowSeconds(requests), findSlowSeconds(reads)];
    const wasSlow = ({ reason, dueMs, doneMs }: Incident): boolean =>
      (shed.test(reason) ? ofAll : ofReads).some(
        (second) => second >= dueMs / 1_000 - 2 && second <= doneMs / 1_000,
      );
    const isOverload = (reason: string): boolean =>
      shed.test(reason) ||
      (timedOut.test(reason) && !(unanswered.test(reason) && versions.some(isCandidate)));
    return [...ofLoad, ...incidents, ...this.hiddenIncidents]
      .map((incident) => ({ ...incident, isExcused: !bug.test(incident.reason) && wasSlow(incident) }))
      .filter(({ reason, isExcused }) => !(isExcused && isOverload(reason)))
      .sort((one, other) => one.doneMs - other.doneMs);
  }

  private checkOrders(
    { versions, purchases, nowMs }: Reading,
    sinceMs: number,
    wantsMore: boolean,
  ): Omit<CommandCheck, 'text'> {
    const undecided = (observed: string): Omit<CommandCheck, 'text'> => ({ verdict: 'undecided', observed });
    if (versions === undefined) return undecided('the shop does not list its processes');
    // A new canary that has vanished since the command has probably crashed.
    const vanished = [...this.samples.keys()].filter(
      ({ isCanary, isNew, work }) => isCanary && isNew && work,
    );
    let fewest = Infinity;
    for (const version of new Set([...versions, ...vanished])) {
      const others = versions.filter((other) => other !== version && other.service === version.service);
      if (others.some(({ canaryPercent }) => canaryPercent === 100)) continue;
      // The only version of a service has handled all orders of the test shoppers, even if it does not count them.
      if (version.work === undefined && others.length === 0) continue;
      if (version.work === undefined) return undecided(`${nameOf(version)} does not report its orders`);
      const first = this.samples.get(version)?.find(({ atMs }) => atMs >= sinceMs) ?? version.work;
      const handled = version.work.orders - first.orders;
      const needed = isCandidate(version) && wantsMore ? orders.wanted : orders.min;
      if (handled < needed)
        return undecided(`${nameOf(version)} has handled ${handled} of ${needed} orders in a row`);
      fewest = Math.min(fewest, handled);
    }
    const { wanted, min, overMs } = purchasesNeeded[versions.some(isCandidate) ? 'ofCandidate' : 'ofOthers'];
    const percent = Math.min(100, ...versions.flatMap(({ canaryPercent }) => canaryPercent ?? []));
    const ofVersion = Math.max(min, wanted * (1 - (nowMs - this.command.toMs) / overMs));
    const needed = Math.ceil((ofVersion * 100) / Math.max(1, percent));
    if (purchases < needed)
      return undecided(`the test shoppers have placed ${purchases} of ${needed} orders`);
    return {
      verdict: 'holds',
      observed: fewest === Infinity ? 'each service has one version' : `at least ${fewest} each`,
    };
  }
}

const seconds = (ms: number): string => `${Math.round(ms / 1_000)} s`;

/** Returns a failure that no calm period makes up for: an internal error beside a candidate, or a new version's crash. */
function findDefect(incidents: readonly Incident[], versions: readonly Version[]): Incident | undefined {
  const crashes = versions.filter(({ isNew }) => isNew).map((version) => `restart of ${nameOf(version)}`);
  return incidents.find(
    ({ reason }) => crashes.includes(reason) || (reason.startsWith('500') && versions.some(isCandidate)),
  );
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

/** Returns the seconds of the load in which one of these requests got a slow response. */
function findSlowSeconds(requests: readonly Request[]): number[] {
  const isSlow = ({ status = 500, dueMs, doneMs }: Request): boolean =>
    status < 500 && doneMs - dueMs > slowResponseMs;
  return [...new Set(requests.filter(isSlow).map(({ dueMs }) => Math.floor(dueMs / 1_000)))];
}
