/** Finds the requests of a comparison: the requests that nginx passes to the upstream, and whose replay resembles the log. */
import { setTimeout as delay } from 'node:timers/promises';
import { Failure } from '#client/failure.js';
import type { ParsedRequest } from '#load/requests/parse-request.js';
import { counted } from '#rendering/counted.js';
import type { Candidate } from '../nginx/candidate.js';
import { flatten, named } from '../nginx/syntax.js';
import type { TestBed } from '../test-bed.js';
import { checkStatuses, type CheckLimits, type PathCheck } from './check-statuses.js';
import { countLeftOut, routeRequests, type LeftOut } from './route-requests.js';

export interface Replay {
  readonly requests: readonly ParsedRequest[];
  readonly leftOut: readonly LeftOut[];
  /** Empty if the requests have no statuses. */
  readonly checks: readonly PathCheck[];
}

/** A rarer path that differs from the log is left out, because every log has some requests of scanners. */
const minShare = 0.01;

type Limits = CheckLimits & { /** In requests per second. */ readonly rate: number };

/** A request must suit each of the candidates. Otherwise a candidate could win by not passing it on. */
export async function planReplay(
  all: readonly ParsedRequest[],
  candidates: readonly Candidate[],
  bed: TestBed,
  limits: Limits,
): Promise<Replay> {
  let replay: Replay = { requests: all, leftOut: [], checks: [] };
  for (const [index, candidate] of candidates.entries()) {
    const { requests, leftOut, checks } = await planFor(replay.requests, candidate, bed, limits);
    const under = index === 0 ? '' : ` under ${candidate.name}`;
    const isNews = index === 0 || checks.some(({ differs }) => differs);
    replay = {
      requests,
      leftOut: [...replay.leftOut, ...leftOut.map((one) => ({ ...one, reason: one.reason + under }))],
      checks: isNews
        ? checks.map((one) => (index === 0 ? one : { ...one, candidate: candidate.name }))
        : replay.checks,
    };
    if (checks.some(({ differs }) => differs)) break;
  }
  return replay;
}

async function planFor(
  all: readonly ParsedRequest[],
  candidate: Candidate,
  bed: TestBed,
  { rate, ...limits }: Limits,
): Promise<Replay> {
  const reasons = await bed.ask(candidate, 'none', (ask) => routeRequests(all, candidate, ask));
  const remaining = (): ParsedRequest[] => all.filter((request) => !reasons.has(request));
  const checks = await bed.ask(candidate, undefined, (ask) => {
    let nextMs = 0;
    const askInTime: typeof ask = async (request) => {
      nextMs = Math.max(performance.now(), nextMs + 1_000 / rate);
      await delay(Math.max(0, nextMs - performance.now()));
      return ask(request);
    };
    return checkStatuses(remaining(), askInTime, limits);
  });
  // The temporary nginx has no files, so a `try_files` or an `error_page` passes their requests on.
  const looksForFiles = ['try_files', 'error_page', 'if'].some((name) =>
    named(flatten(candidate.site.http), name).some(
      ({ words }) => name === 'try_files' || /^\(?!?-[ef]$|^@/m.test(words.join('\n')),
    ),
  );
  const isFile = ({ path, logged }: ParsedRequest): boolean =>
    logged?.hasUpstream !== true && /^[^?]*\.\w+(?:\?|$)/.test(path);
  for (const [check, members] of checks) {
    if (!check.differs) continue;
    const files = looksForFiles && check.replayed === 404 ? members.filter(isFile) : [];
    const areFiles = files.length > members.length / 2;
    if (!areFiles && check.share >= minShare) continue;
    const reason = areFiles
      ? 'for files that the servers do not have, so that nginx has probably served them'
      : `for a rare path that gets ${check.replayed} instead of the log's ${check.logged}`;
    for (const request of areFiles ? files : members) reasons.set(request, reason);
    checks.delete(check);
  }
  const [requests, leftOut] = [remaining(), countLeftOut(reasons)];
  if (requests.length === 0)
    throw new Failure(
      `No request reaches the upstream ${candidate.upstreamName} of ${candidate.name}: ${describeLeftOut(leftOut)}. ` +
        "If a directive is the reason, remove it from a copy of the configuration. Otherwise check the paths, and choose the site with --header 'Host: …' or --upstream.",
    );
  return { requests, leftOut, checks: [...checks.keys()] };
}

export function describeLeftOut(leftOut: readonly LeftOut[]): string {
  return leftOut
    .map(({ reason, requests, example }) => `${counted(requests, 'request')} ${reason}, such as ${example}`)
    .join('; ');
}
