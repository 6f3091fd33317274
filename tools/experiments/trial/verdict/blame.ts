/** Tells the failures of a release from the failures of a busy machine. */
import { classify } from '#contract/errors/outcome.js';
import type { Request } from '../../figures/observation.js';
import { slowResponseMs } from '../idle-estimates.js';
import { isCandidate, type Attempt, type Evidence, type Incident } from './evidence.js';

/**
 * - `none`: the overload of a slow machine. It does not count.
 * - `unclear`: it delays a pass, but never fails the run.
 * - `shop`: it fails the run if such failures last.
 * - `defect`: like `shop`, but beside a candidate it fails the run at once.
 */
export type Blame = 'none' | 'unclear' | 'shop' | 'defect';
export type BlamedIncident = Incident & { readonly blame: Blame };

/** nginx waits this long for a read of products, and then asks another instance. */
const stalledReadMs = 3_000;
/** A route hangs if it stalls `episodes` times, with prompt answers between them, in at least `share` of its requests. */
const minHang = { episodes: 4, share: 0.05 } as const;
/** On a busy machine, many answers are neither prompt nor stalled. Beside a hang, at most this share is. */
const maxSluggishShare = 0.1;
/** The load cannot tell whether these rejections are right. The customers' books check them. */
const ordinaryRejections: ReadonlySet<string | undefined> = new Set(['out-of-stock', 'price-changed']);

const tookMs = ({ dueMs, doneMs }: Attempt): number => doneMs - dueMs;

const isStalledRead = (attempt: Attempt): boolean =>
  attempt.trouble === undefined &&
  attempt.route?.startsWith('GET ') === true &&
  tookMs(attempt) >= stalledReadMs;

/** Returns the failures that count, in the order of their end. */
export function listIncidents({ load, attempts, versions = [] }: Evidence): BlamedIncident[] {
  const { requests, plan } = load;
  const hasCandidate = versions.some(isCandidate);
  const ofLoad = requests
    .filter(({ outcome, code }) => outcome !== 'success' && !ordinaryRejections.has(code))
    .map((request): Incident => ({ ...request, trouble: classify(request).cause ?? 'wrong-status' }));
  const ofOthers = attempts.flatMap((attempt): Incident[] => {
    const trouble = hasCandidate && isStalledRead(attempt) ? 'stalled' : attempt.trouble;
    return trouble === undefined ? [] : [{ ...attempt, trouble }];
  });
  const incidents = [...ofLoad, ...ofOthers];
  // A hanging instance slows orders too, so only slow reads show a busy machine. But the shop sheds its reads first.
  const reads = requests.filter(({ kind }) => plan.kinds.length === 1 || plan.kinds[kind]?.name !== 'order');
  const wasBusy = coincidesWith(reads.filter(isSlow));
  const wasSlow = coincidesWith(requests.filter(isSlow));
  const wasShedding = coincidesWith(incidents.filter(({ trouble }) => trouble === 'overloaded'));

  const blameOf = (incident: Incident): Blame => {
    const unlessBusy = (ifBusy: Blame): Blame =>
      wasBusy(incident) ? ifBusy : wasShedding(incident) ? 'unclear' : 'shop';
    switch (incident.trouble) {
      case 'server-fault':
      case 'wrong-status':
      case 'crash':
        return 'defect';
      case 'injected':
      case 'restart':
        return 'shop';
      case 'rejected':
        // Stock or price may have changed since the customer looked, and a slow shop can cancel a transaction.
        return incident.code === 'cancelled' ? unlessBusy('unclear') : 'shop';
      case 'overloaded':
        return wasSlow(incident) ? 'none' : 'unclear';
      case 'pending':
      case 'aborted':
        return unlessBusy('none');
      case 'timeout':
      case 'stalled':
        // A candidate may be hanging, so it must not pass meanwhile.
        return unlessBusy(hasCandidate ? 'unclear' : 'none');
      case 'unavailable':
      case 'not-connected':
      case 'connection-lost':
      case 'hidden-error':
        return unlessBusy('unclear');
    }
  };
  return incidents
    .map((incident) => ({ ...incident, blame: blameOf(incident) }))
    .filter(({ blame }) => blame !== 'none')
    .sort((one, other) => one.doneMs - other.doneMs);
}

const isSlow = (request: Request): boolean =>
  (request.status ?? 500) < 500 && tookMs(request) > slowResponseMs;

/** Returns a test for whether one of `events` began during an attempt, or up to two seconds before it. */
function coincidesWith(events: readonly Attempt[]): (attempt: Attempt) => boolean {
  const seconds = [...new Set(events.map(({ dueMs }) => Math.floor(dueMs / 1_000)))];
  return ({ dueMs, doneMs }) =>
    seconds.some((second) => second >= dueMs / 1_000 - 2 && second <= doneMs / 1_000);
}

/**
 * Returns a stalled request of a route, or of a single check, on which a candidate hangs. A request without an answer
 * does not name its instance. But a hang shows in the latencies, even on a busy machine: again and again a request
 * stalls while orders succeed, and nearly all other requests of its kind are prompt.
 */
export function findHang({ attempts, load, versions = [] }: Evidence): Attempt | undefined {
  if (!versions.some(isCandidate)) return undefined;
  const isStall = (attempt: Attempt): boolean =>
    isStalledRead(attempt) ||
    (tookMs(attempt) >= stalledReadMs && (attempt.trouble === 'timeout' || attempt.trouble === 'pending'));
  const orders = load.requests.filter(({ status }) => status === 201);
  for (const subject of new Set(
    attempts.filter(isStall).flatMap(({ check, route }) => [check ?? route, route]),
  )) {
    const own = attempts.filter(({ check, route }) => check === subject || route === subject);
    const stalls = own.filter(isStall);
    const promptMs = Math.min(...stalls.map(tookMs)) / 2;
    const answers = own.filter((attempt) => attempt.trouble === undefined && !isStall(attempt));
    const prompt = answers.filter((attempt) => tookMs(attempt) < promptMs);
    if (stalls.length < minHang.share * own.length) continue;
    if (prompt.length < (1 - maxSluggishShare) * answers.length) continue;
    const episodes: Attempt[] = [];
    for (const stall of stalls) {
      const sinceMs = episodes.at(-1)?.doneMs ?? -Infinity;
      const isSeparate =
        stall.dueMs >= sinceMs && prompt.some(({ doneMs }) => doneMs >= sinceMs && doneMs <= stall.doneMs);
      const wasShopSelling = orders.some(
        (order) => order.dueMs > stall.dueMs && order.doneMs < stall.dueMs + promptMs,
      );
      if (isSeparate && wasShopSelling) episodes.push(stall);
    }
    if (episodes.length >= minHang.episodes) return episodes.at(-1);
  }
  return undefined;
}
