/** Checks that the replay resembles the log. A verdict on redirects and error pages would say nothing about the site. */
import type { ParsedRequest } from '#load/requests/parse-request.js';
import { groupRequests, overloadStatuses } from '#load/requests/request-kinds.js';
import { evenShare } from './even-sequence.js';
import { forEachAtOnce, type Ask } from '../nginx/ask.js';
import { keyOf } from './route-requests.js';

export interface PathCheck {
  /** Such as `GET /items/*`. */
  readonly path: string;
  /** Absent for the baseline. */
  readonly candidate?: string;
  /** Of all requests, from 0 to 1. */
  readonly share: number;
  /** The number of requests that were sent, and of the requests whose status differs from the log. */
  readonly checked: number;
  readonly differing: number;
  readonly differs: boolean;
  /** The commonest pair of statuses, among the differing requests if the path differs. 0 means no response. */
  readonly logged: number;
  readonly replayed: number;
}

export interface CheckLimits {
  readonly concurrency: number;
  /** On the clock of `performance.now()`. Later, each path gets only its first few requests. */
  readonly untilMs: number;
}

/** A path gets the first number of requests, and the last number if two of them differ. */
const counts = { min: 3, usual: 12, max: 48 } as const;
/** A status that an address had less often is not its usual status. And a path may differ in this share. */
const tolerance = 0.25;
/** A failure may concern only one server, or only one moment. */
const maxAttempts = 3;

/** The replay has no validators and no ranges, and the code of a redirect does not change the work. */
const classOf = (status: number): number =>
  status === 304 || (status >= 200 && status < 300) ? 200 : status >= 300 && status < 400 ? 300 : status;
/** These statuses tell of the moment, and 499 of the client. */
const isCircumstance = (status: number): boolean =>
  status === 0 || status === 499 || overloadStatuses.includes(status);

/** Returns a check for each path that has statuses in the log, with its requests. */
export async function checkStatuses(
  requests: readonly ParsedRequest[],
  ask: Ask,
  { concurrency, untilMs }: CheckLimits,
): Promise<Map<PathCheck, readonly ParsedRequest[]>> {
  const statusOf = ({ statuses = [] }: ParsedRequest): number => statuses[0] ?? 0;
  const isTelling = (request: ParsedRequest): boolean => !isCircumstance(statusOf(request));
  const byAddress = Map.groupBy(requests.filter(isTelling), keyOf);
  const groups = groupRequests(requests, false)
    .map(([path, all]) => ({ path, all, telling: all.filter(isTelling), pairs: [] as Pair[] }))
    .filter(({ telling }) => telling.length > 0);
  const check = async (request: ParsedRequest): Promise<Pair> => {
    let { status } = await ask(request);
    const logged = (byAddress.get(keyOf(request)) ?? []).map(statusOf);
    const isUsual = (): boolean =>
      logged.filter((one) => classOf(one) === classOf(status)).length >= tolerance * logged.length;
    for (let attempt = 1; attempt < maxAttempts && (status >= 500 || status === 429) && !isUsual(); attempt++)
      ({ status } = await ask(request));
    const hasRecovered = statusOf(request) >= 500 && classOf(status) === 200;
    const differs = !isUsual() && !hasRecovered;
    const other = differs ? commonest(logged, (one) => one) : undefined;
    return { logged: other ?? statusOf(request), replayed: status, differs };
  };
  const turns = Array.from({ length: counts.max }, (_, turn) =>
    groups.map((group) => ({ turn, group })),
  ).flat();
  await forEachAtOnce(turns, concurrency, async ({ turn, group: { telling, pairs } }) => {
    const isSuspect = pairs.filter(({ differs }) => differs).length > 1;
    const limit = performance.now() > untilMs ? counts.min : isSuspect ? counts.max : counts.usual;
    const request =
      telling[telling.length <= counts.usual ? turn : Math.floor(evenShare(turn) * telling.length)];
    if (turn < limit && request !== undefined) pairs.push(await check(request));
  });
  // If nothing works, the measurement of each server alone finds the better explanation.
  if (groups.every(({ pairs }) => pairs.every(({ replayed }) => isCircumstance(replayed)))) return new Map();
  return new Map(
    groups.map(({ path, all, pairs }) => [toCheck(path, all.length / requests.length, pairs), all]),
  );
}

interface Pair {
  readonly logged: number;
  readonly replayed: number;
  readonly differs: boolean;
}

function toCheck(path: string, share: number, pairs: readonly Pair[]): PathCheck {
  const differing = pairs.filter(({ differs }) => differs);
  const differs = differing.length > tolerance * pairs.length;
  const { logged = 0, replayed = 0 } =
    commonest(differs ? differing : pairs, (pair) => `${pair.logged} ${pair.replayed}`) ?? {};
  return { path, share, checked: pairs.length, differing: differing.length, differs, logged, replayed };
}

function commonest<Item>(items: readonly Item[], toKey: (item: Item) => unknown): Item | undefined {
  return [...Map.groupBy(items, toKey).values()].sort((one, other) => other.length - one.length)[0]?.[0];
}
