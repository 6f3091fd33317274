/** Lets nginx tell which requests belong to the upstream. No server gets a request meanwhile. */
import type { ParsedRequest } from '#load/requests/parse-request.js';
import { maskPath } from '#load/requests/request-kinds.js';
import { elsewhere, ownPrefix } from '../nginx/allow-list.js';
import type { Candidate } from '../nginx/candidate.js';
import { confineCandidate } from '../nginx/harness.js';
import { describePlace } from '../nginx/read-candidates.js';
import { listensOf, passName } from '../nginx/site.js';
import { named, nameOf } from '../nginx/syntax.js';
import { forEachAtOnce, type Answer, type Ask } from '../nginx/ask.js';

export interface LeftOut {
  /** Completes "12 requests …". */
  readonly reason: string;
  readonly requests: number;
  /** One of their paths, masked. */
  readonly example: string;
}

const concurrency = 16;

export const keyOf = ({ method, path, headers = [] }: ParsedRequest): string =>
  [method, path, ...headers].join('\n');

/** Returns the reason for each request that the comparison leaves out. */
export async function routeRequests(
  requests: readonly ParsedRequest[],
  candidate: Candidate,
  ask: Ask,
): Promise<Map<ParsedRequest, string>> {
  const { reasons, hasGates } = confineCandidate(candidate);
  const answers = new Map<string, Answer>();
  const distinct = new Map(requests.map((request) => [keyOf(request), request]));
  await forEachAtOnce(
    [...distinct],
    concurrency,
    async ([key, request]) => void answers.set(key, await ask(request)),
  );
  const ports = named(candidate.site.http, 'server').flatMap(listensOf);
  const hasRedirector = candidate.entry.isTls && ports.some(({ port }) => port !== candidate.entry.port);
  const reasonOf = (request: ParsedRequest): string | undefined => {
    const { status = 0, tried = '' } = answers.get(keyOf(request)) ?? {};
    const [logged] = request.statuses ?? [];
    const marked = tried.startsWith(ownPrefix) ? reasons[Number(tried.slice(ownPrefix.length))] : undefined;
    if (tried === elsewhere) return 'for another address than the upstream';
    if (marked !== undefined) {
      const what = passName.test(nameOf(marked)) ? `${nameOf(marked)} to another address` : nameOf(marked);
      return `for a location with ${what.replace(/\W/g, (mark) => (mark === ' ' ? mark : '?'))} (${describePlace(marked.place)})`;
    }
    if (tried === '') {
      if (status === 404 || status === 405) return 'for files, or for no location of the upstream';
      // The check of the statuses will report this difference.
      if (logged !== undefined && logged < 300 && !(status >= 200 && status < 300)) return undefined;
      return `that nginx answers by itself with ${status === 0 ? 'a closed connection' : status}`;
    }
    if (request.logged?.hasUpstream === true) return undefined;
    // The temporary nginx would let these requests in.
    if (hasGates && (logged === 401 || logged === 403))
      return "that the site's access rules may have rejected";
    return hasRedirector && (logged === 301 || logged === 308)
      ? 'that were probably redirected to HTTPS'
      : undefined;
  };
  const leftOut = new Map<ParsedRequest, string>();
  for (const request of requests) {
    const reason = reasonOf(request);
    if (reason !== undefined) leftOut.set(request, reason);
  }
  return leftOut;
}

export function countLeftOut(reasons: ReadonlyMap<ParsedRequest, string>): LeftOut[] {
  return [...Map.groupBy(reasons, ([, reason]) => reason)]
    .map(([reason, members]) => ({
      reason,
      requests: members.length,
      // Only the first segment, because a rare name may be a token.
      example: maskPath(members[0]?.[0].path ?? '/').replace(/^(\/[^/]*\/).+/, '$1*'),
    }))
    .sort((one, other) => other.requests - one.requests);
}
