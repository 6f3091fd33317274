/** Groups requests by their paths, under names that a report may show. */
import { successfulStatuses, type RequestKind } from '../load-plan.js';
import type { ParsedRequest } from './parse-request.js';

const maxKinds = 16;
/** A rarer path joins its neighbours, as `/users/ann` does in `/users/*`. */
const minShare = 0.01;
/** Lower-case words, as in `order-history`, `v2` or `app.js`. Anything else could be an id or a token. */
const plainSegment = /^(?=.{0,24}$)(?:[._]?[a-z]{1,14}\d{0,2}(?:[._-][a-z]{1,14}\d?){0,2})?$/;
const maxSegments = 5;
/** These statuses tell of the servers' state, and not of the request. So they are errors even if a log has them. */
export const overloadStatuses: readonly number[] = [429, 502, 503, 504];

/**
 * Returns a path without its query, and with `*` for each segment that is not a plain word.
 *
 * @param isTyped the user has chosen the path for this report, so that only its long segments are hidden
 */
export function maskPath(path: string, isTyped = false): string {
  const isPlain = (segment: string): boolean =>
    plainSegment.test(segment) || (isTyped && /^[\w.-]{1,15}$/.test(segment));
  const segments = (path.split('?')[0] ?? '').split('/').slice(0, maxSegments + 2);
  return segments
    .map((segment, index) => (isPlain(segment) && index <= maxSegments ? segment : '*'))
    .join('/');
}

/** @param headers lines for every request; they replace a request's own header of the same name */
export function toKinds(
  requests: readonly ParsedRequest[],
  headers: readonly string[],
  isTyped = false,
): RequestKind[] {
  // An address that has also worked does not need to fail.
  const expectedOf = (all: number[]): number[] =>
    all.some((status) => status < 500) ? all.filter((status) => status < 500) : all;
  // A log has no cookies, so the replay of an address may get any status that the address has had.
  const statuses = new Map<string, Set<number>>();
  const keyOf = ({ method, path }: ParsedRequest): string => `${method} ${path}`;
  for (const request of requests)
    for (const status of request.statuses ?? [])
      if (!overloadStatuses.includes(status))
        statuses.set(keyOf(request), (statuses.get(keyOf(request)) ?? new Set<number>()).add(status));
  const nameOf = (line: string): string => line.slice(0, line.indexOf(':')).toLowerCase();
  const replaced = new Set(headers.map(nameOf));
  return groupRequests(requests, isTyped).map(([name, members]) => ({
    name,
    weight: members.length,
    method: members[0]?.method ?? 'GET',
    paths: [],
    headers,
    expected: successfulStatuses,
    recorded: members.map(({ logged: _, ...request }) => ({
      ...request,
      headers: (request.headers ?? []).filter((line) => !replaced.has(nameOf(line))),
      statuses: expectedOf([...(statuses.get(keyOf(request)) ?? [])]),
    })),
  }));
}

/** Returns the groups, the largest first. Rare groups move up one segment at a time. */
export function groupRequests(
  requests: readonly ParsedRequest[],
  isTyped: boolean,
): [string, ParsedRequest[]][] {
  const groupBy = (names: readonly string[]): [string, ParsedRequest[]][] => {
    const groups = new Map<string, ParsedRequest[]>();
    for (const [index, request] of requests.entries()) {
      const name = names[index] ?? '';
      const members = groups.get(name) ?? [];
      groups.set(name, members);
      members.push(request);
    }
    return [...groups].sort(([, one], [, other]) => other.length - one.length);
  };
  let names = requests.map(({ method, path }) => `${method} ${maskPath(path, isTyped)}`);
  for (let depth = maxSegments; depth >= 0; depth--) {
    const large = groupBy(names).filter(([, { length }]) => length >= minShare * requests.length);
    // Of many groups, the smallest is no better than the groups that did not fit.
    const limit = large[maxKinds]?.[1].length ?? 0;
    const kept = new Set(large.filter(([, { length }]) => length > limit).map(([name]) => name));
    const shorten = (name: string): string => {
      const parts = name.split('/');
      return parts.length > depth + 1 ? [...parts.slice(0, depth + 1), '*'].join('/') : name;
    };
    names = names.map((name) => (kept.has(name) ? name : shorten(name)));
  }
  return groupBy(names);
}
