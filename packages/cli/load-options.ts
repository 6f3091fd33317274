import { availableParallelism } from 'node:os';

import { Failure } from '#client/failure.js';
import { maxRate, type LoadParams } from '#labs/load/load-params.js';
import type { LoadPlan, RequestKind } from '#load/load-plan.js';
import { requireTarget, type LoadTarget } from '#load/load-target.js';
import { toMix } from '#load/scenarios.js';
import { maxRateOf, type RateShape } from '#load/schedule/rate-shape.js';
import { prepareVisitors } from '#load/shop-visitors.js';
import type { FoundShop } from './find-shop.js';
import type { ShopOptions } from './options.js';

/** The options of `tristate load` that determine its requests. */
export interface LoadOptions extends ShopOptions, LoadParams {
  readonly iOwnThisTarget?: true;
  readonly closed?: true;
  readonly get?: readonly string[];
  readonly clients?: number;
  readonly hotClient?: number;
  readonly connections?: number;
  readonly timeout: number;
  readonly workers?: number;
  readonly seed: number;
  readonly log?: string;
}

const defaultConnections = { open: 1_024, closed: 64 };
const defaultClients = 16;
/** Requests per second that one process sends on schedule, with a reserve. */
const rateOfOneWorker = 25_000;
const maxLogged = 5_000_000;

/** Also opens the accounts of the customers. */
export async function planLoad({ url, frontDoor }: FoundShop, options: LoadOptions): Promise<LoadPlan> {
  // The shop has accepted the admin token, which proves the permission.
  const isOwned = options.iOwnThisTarget === true || options.adminTokenFile !== undefined;
  const target = requireTarget(url, isOwned);
  const clients = requireClients(options, target);
  const plan = planFrom(options, target, clients);
  if (options.get !== undefined) return { ...plan, kinds: [readPaths(options.get)] };
  return { ...plan, ...(await prepareVisitors(frontDoor, toMix(options.scenario), clients)) };
}

function requireClients({ clients, connections }: LoadOptions, { isLoopback, host }: LoadTarget): number {
  const ownAddresses = isLoopback && host !== '::1' && process.platform === 'linux';
  if (!ownAddresses && clients !== undefined && clients > 1) {
    throw new Failure(
      '--clients needs Linux and a target in 127.0.0.0/8: other targets see one address of this machine.',
    );
  }
  const wanted = ownAddresses ? (clients ?? Math.min(defaultClients, connections ?? defaultClients)) : 1;
  if (connections !== undefined && connections < wanted)
    throw new Failure(`${wanted} clients need at least as many --connections, not ${connections}.`);
  return wanted;
}

function planFrom(
  options: LoadOptions,
  { host, port }: LoadTarget,
  clients: number,
): Omit<LoadPlan, 'kinds'> {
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
    host,
    port,
    loop: closed ? { kind: 'closed', connections } : { kind: 'open', shape, connections },
    durationMs: Math.round(duration * 1000),
    warmUpMs: Math.round(options.warmUp * 1000),
    timeoutMs: options.timeout,
    seed: options.seed,
    clients,
    ...(hotClient !== undefined && { hotClientShare: hotClient / 100 }),
    workers: options.workers ?? (closed ? 1 : workersFor(maxRateOf(shape))),
    keepLog: options.log !== undefined,
  };
}

function workersFor(rate: number): number {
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
  for (const path of paths) {
    if (!/^\/[!-~]*$/.test(path))
      throw new Failure(`"${path}" is not a path: a path starts with / and has no spaces.`);
  }
  return { name: 'get', weight: 1, method: 'GET', paths, expected: [200] };
}
