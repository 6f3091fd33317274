import { availableParallelism } from 'node:os';

import { Failure } from '#client/failure.js';
import { maxRate, type LoadParams } from '#shop-access/load/load-params.js';
import { askIfTrustedProxy, hasClientAddresses } from '#load/client-addresses.js';
import { successfulStatuses, type Arrivals, type LoadPlan, type RequestKind } from '#load/load-plan.js';
import { reachTarget, requireTarget, toRequestTarget } from '#load/load-target.js';
import { parseHeaders, toHeaderLines } from '#load/request-headers.js';
import { readRequests } from '#load/requests/read-requests.js';
import { toKinds } from '#load/requests/request-kinds.js';
import { defaultRetry, findHedgeProblem, type RetryKey, type RetryPolicy } from '#load/retry-policy.js';
import { toMix } from '#load/scenarios.js';
import { maxRateOf, type RateShape } from '#load/schedule/rate-shape.js';
import { prepareVisitors } from '#load/shop-visitors.js';
import type { FoundShop } from './find-shop.js';
import type { ShopOptions } from './options.js';
import { requireRequestsFile, type RequestsOptions } from './requests-options.js';

/** The options of `tristate load` that determine its requests. */
export interface LoadOptions extends ShopOptions, LoadParams, RequestsOptions {
  readonly iOwnThisTarget?: true;
  readonly closed?: true;
  readonly get?: readonly string[];
  readonly insecure?: true;
  readonly protocol?: string;
  readonly consistency?: string;
  readonly header?: readonly string[];
  readonly clients?: number;
  readonly accounts?: number;
  readonly inCluster?: true;
  readonly pods?: number;
  readonly hotClient?: number;
  readonly connections?: number;
  readonly timeout: number;
  readonly workers?: number;
  readonly seed: number;
  readonly log?: string;
  readonly arrivals?: Arrivals;
  readonly attempts?: number;
  readonly backoff?: number;
  readonly retryBudget?: number;
  readonly retryKey?: RetryKey;
  readonly ignoreRetryAfter?: true;
  readonly hedge?: number;
}

const defaultConnections = { open: 1_024, closed: 64 };
const defaultClients = 16;
/** Requests per second that one process sends on schedule, with a reserve. */
const rateOfOneWorker = 25_000;
const maxLogged = 5_000_000;

/** Also opens the accounts of the customers. */
export async function planLoad(shop: FoundShop, options: LoadOptions): Promise<LoadPlan> {
  const { url, frontDoor } = shop;
  // The shop has accepted the admin token, which proves the permission.
  const isOwned = options.iOwnThisTarget === true || options.adminTokenFile !== undefined;
  const target = await reachTarget(requireTarget(url, isOwned), { isInsecure: options.insecure === true });
  const clients = requireClients(options);
  const addresses = options.inCluster ? {} : await findAddresses(shop, options, target.host, clients);
  const plan = { ...target, ...planFrom(options, clients), ...addresses };
  const { get, scenario, protocol, consistency, accounts = clients } = options;
  if (options.requests !== undefined) {
    const { requests, counts } = await readRequests(options.requests, {
      allowWrites: options.allowWrites === true,
      seed: options.seed,
      logFormat: options.logFormat,
      only: options.only,
      skip: options.skip,
    });
    const lines = toHeaderLines(parseHeaders(options.header ?? [], 'all'), consistency, 'all');
    return { ...plan, kinds: toKinds(requests, lines), requestCounts: counts };
  }
  requireRequestsFile(options);
  const allowed = get === undefined ? [] : (['authorization'] as const);
  const headers = parseHeaders(options.header ?? [], allowed);
  if (protocol !== undefined && (get !== undefined || scenario.order === undefined))
    throw new Failure('--protocol is for orders, and this load has none: add the scenario `order`.');
  if (get !== undefined)
    return { ...plan, kinds: [{ ...readPaths(get), headers: toHeaderLines(headers, consistency, allowed) }] };
  const visitorOptions = { protocol, consistency, headers };
  const { kinds, clientHeaders } = await prepareVisitors(
    frontDoor,
    toMix(scenario),
    accounts,
    visitorOptions,
  );
  return { ...plan, kinds, clientHeaders };
}

function requireClients({ clients, accounts = 1, connections }: LoadOptions): number {
  const wanted = clients ?? Math.max(accounts, Math.min(defaultClients, connections ?? defaultClients));
  if (accounts > wanted)
    throw new Failure(`Each client has one account: ${accounts} accounts need at least as many --clients.`);
  if (connections !== undefined && connections < wanted)
    throw new Failure(`${wanted} clients need at least as many --connections, not ${connections}.`);
  return wanted;
}

/** Finds out whether the target sees an address for each client, and warns a user who has asked for clients if not. */
async function findAddresses(
  { frontDoor, launched }: FoundShop,
  options: LoadOptions,
  host: string,
  clients: number,
): Promise<Pick<LoadPlan, 'sharesAddress' | 'isTrustedProxy'>> {
  if (clients === 1) return {};
  // Any other server gets only the requests that the user has named.
  const isShop =
    (options.get ?? options.requests) === undefined ||
    (launched ?? options.release ?? options.adminTokenFile) !== undefined;
  const isTrustedProxy = isShop ? await askIfTrustedProxy(frontDoor) : undefined;
  // A tunnel or the published port of a container hides the addresses of this machine.
  const isHidden = launched === undefined && isTrustedProxy === false;
  const sharesAddress = isHidden || !(await hasClientAddresses(host, clients));
  if (sharesAddress && isTrustedProxy !== true && (options.clients ?? options.hotClient) !== undefined) {
    const advice =
      isTrustedProxy === false
        ? 'Add the address of this machine to frontDoor.trustedProxies of the shop.'
        : 'The server can tell them apart only by X-Forwarded-For.';
    process.stderr.write(`! All clients share one address, so ip-hash treats them as one. ${advice}\n`);
  }
  return { isTrustedProxy, ...(sharesAddress && { sharesAddress }) };
}

function planFrom(options: LoadOptions, clients: number): Omit<LoadPlan, 'kinds' | 'host' | 'port'> {
  const { closed = false, hotClient, duration, rate } = options;
  if (hotClient !== undefined && clients < 2)
    throw new Failure('--hot-client needs other clients beside it: --clients 2 or more.');
  const connections = options.connections ?? (closed ? defaultConnections.closed : defaultConnections.open);
  const shape = shapeFrom(options);
  const requests = closed ? rate * duration : maxRateOf(shape) * duration;
  if (options.log !== undefined && requests > maxLogged)
    throw new Failure(
      `A log of more than ${maxLogged} requests is not supported: reduce rate or duration, or leave --log out.`,
    );
  return {
    loop: closed
      ? { kind: 'closed', connections }
      : { kind: 'open', shape, arrivals: options.arrivals, connections },
    durationMs: Math.round(duration * 1000),
    warmUpMs: Math.round(options.warmUp * 1000),
    timeoutMs: options.timeout,
    retry: retryFrom(options),
    seed: options.seed,
    clients,
    ...(hotClient !== undefined && { hotClientShare: hotClient / 100 }),
    workers: options.workers ?? (closed ? 1 : workersFor(maxRateOf(shape))),
    keepLog: options.log !== undefined,
  };
}

/** Each of these options makes the clients retry. */
function retryFrom({
  attempts,
  backoff,
  retryBudget,
  retryKey,
  ignoreRetryAfter,
  hedge,
  timeout,
}: LoadOptions): RetryPolicy | undefined {
  if ((attempts ?? backoff ?? retryBudget ?? retryKey ?? ignoreRetryAfter ?? hedge) === undefined)
    return undefined;
  const policy = {
    attempts: attempts ?? defaultRetry.attempts,
    backoffMs: backoff ?? defaultRetry.backoffMs,
    budget: retryBudget === undefined ? undefined : retryBudget / 100,
    key: retryKey ?? defaultRetry.key,
    obeysRetryAfter: ignoreRetryAfter === undefined,
    hedgeMs: hedge,
  };
  const problem = findHedgeProblem(policy, timeout);
  if (problem !== undefined) throw new Failure(`--hedge cannot work: ${problem}.`);
  return policy;
}

export function workersFor(rate: number): number {
  return Math.max(1, Math.min(availableParallelism(), Math.ceil(rate / rateOfOneWorker)));
}

function shapeFrom({ shape: kind, rate, duration, steps, period, ...options }: LoadOptions): RateShape {
  if (kind === 'constant') {
    if (options.peak !== undefined)
      throw new Failure('A constant rate has no --peak: choose another --shape.');
    return { kind, rate };
  }
  const peak = options.peak ?? Math.min(maxRate, 5 * rate);
  if (kind === 'steps') return { kind, rate, peak, steps };
  if (kind === 'wave') return { kind, rate, peak, periodMs: (period ?? duration / 3) * 1000 };
  return { kind, rate, peak };
}

function readPaths(paths: readonly string[]): RequestKind {
  return {
    name: 'get',
    weight: 1,
    method: 'GET',
    paths: paths.map(toRequestTarget),
    expected: successfulStatuses,
  };
}
