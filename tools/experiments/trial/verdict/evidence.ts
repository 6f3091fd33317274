/** The observations of the probation after a user's command. All times use the clock of the load. */
import type { Difference } from '#contract/console/experiment.js';
import type { Work } from '#contract/console/pulse.js';
import type { Cause, Ending } from '#contract/errors/outcome.js';
import type { Observation } from '../../figures/observation.js';

/** A method and a path, as the OpenAPI document writes them: `GET /api/orders/{id}`. */
export type Route = `${'GET' | 'POST'} /${string}`;

/** One thing that a route must get right, such as the refusal of a wrong password. */
export interface Check {
  readonly route: Route;
  readonly name: string;
  /** True if the check costs the shop a password hash, so that it runs less often. */
  readonly isCostly: boolean;
}

/** Why a request counts against the shop: a cause of the contract, or one that only the verdict can see. */
export type Trouble =
  | Cause
  /** The shop has refused a valid request, or has refused an invalid request with the wrong status. */
  | 'wrong-status'
  /** A read was answered, but only after nginx's timeout, at which nginx asks another instance. */
  | 'stalled'
  /** A candidate has counted an error of its own, which a retry may have hidden from the customers. */
  | 'hidden-error'
  | 'restart'
  /** The restart of a new version. */
  | 'crash';

/** A request, or an event in a process. */
export interface Attempt extends Ending {
  readonly dueMs: number;
  readonly doneMs: number;
  /** Undefined for an answer with the expected status. Wrong content becomes a `Difference`. */
  readonly trouble?: Trouble | undefined;
  /** Set only for a request of the test shoppers. */
  readonly route?: Route | undefined;
  readonly check?: Check | undefined;
  /** Undefined without a response, and for a response of nginx. */
  readonly version?: Version | undefined;
}

export type Incident = Attempt & { readonly trouble: Trouble };

export type Reading = Readonly<Work> & { readonly atMs: number };

/** One version of one service. */
export interface Version {
  readonly service: string;
  readonly version: string;
  readonly isCanary: boolean;
  readonly canaryPercent: number | undefined;
  /** True if no instance ran this version before the command, or if the command has replaced the whole shop. */
  readonly isNew: boolean;
  /** The declared routes of its service. */
  readonly routes: readonly string[];
  /** True if the version needs orders to pass: it is a canary, or its service takes part in orders. */
  readonly needsOrders: boolean;
  /** Its totals of orders and other work at each reading. Undefined for an instance that has never responded. */
  readonly orderCounts: readonly Reading[] | undefined;
}

export interface Evidence {
  readonly nowMs: number;
  /** When the command began, and when the time for settling began. */
  readonly command: { readonly fromMs: number; readonly toMs: number };
  readonly load: Observation['load'];
  readonly checks: readonly Check[];
  /** The requests of the test shoppers, and the errors and restarts of the candidates. */
  readonly attempts: readonly Attempt[];
  /** The answers whose content the test shoppers have found wrong. */
  readonly differences: readonly Difference[];
  /** The number of orders that the test shoppers have placed and checked. */
  readonly purchases: number;
  /** The versions that run now. Undefined if the shop does not list them. */
  readonly versions: readonly Version[] | undefined;
  /** All versions that have run since the first reading. */
  readonly knownVersions: readonly Version[];
}

/** True for a version that is on probation. */
export const isCandidate = ({ isCanary, isNew }: Version): boolean => isCanary || isNew;

export const nameOf = ({ service, version }: Version): string => `${service} ${version}`;

export const describeCheck = ({ route, name }: Check): string => `${route} (${name})`;

export const pathOf = (route: string): string => route.slice(route.indexOf(' ') + 1);

/** True if a declared route, such as `/api/orders` or `/api/products$`, includes the path of `route`. */
export function includesRoute(declared: string, route: Route): boolean {
  const path = pathOf(route);
  return declared === `${path}$` || `${path}/`.startsWith(`${declared}/`);
}

/** Returns the service that answers a route. Like nginx, it prefers a declaration of the exact path. */
export function serviceOf(route: Route, versions: readonly Version[]): string {
  const owner =
    versions.find(({ routes }) => routes.includes(`${pathOf(route)}$`)) ??
    versions.find(({ routes }) => routes.some((declared) => includesRoute(declared, route)));
  return owner?.service ?? 'monolith';
}
