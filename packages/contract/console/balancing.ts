import type { ClientStrategy, FrontDoorStrategy } from '#protocols/balancing/strategy.js';
import type { ListedDisturbance } from '../faults/disturbance.js';

/** The console and the page keep one minute of samples, and this many periods. */
export const historyLimits = { maxSamples: 120, maxPeriods: 50 } as const;

/** The load that the console sends. */
export interface LiveLoad {
  readonly scenario: 'hot-sku' | 'order';
  /** Requests per second. */
  readonly rate: number;
}

/** An observed fault. Faults at failpoints and lags of replicas have no `verb`. */
export interface ObservedFault extends Partial<Omit<ListedDisturbance, 'id' | 'leftMs'>> {
  readonly name: string;
  /** For example `slow 200 ms`. */
  readonly what: string;
}

interface ChosenBalancing {
  readonly frontDoor: FrontDoorStrategy;
  readonly grpc: ClientStrategy;
  readonly adaptive: boolean;
  readonly eject?: boolean | undefined;
  /** The weights by instance, without full weights and adaptive weights. */
  readonly weights: Readonly<Record<string, number>>;
}

/** The observed state of the shop and its load. A change of any field begins a new period. */
export interface Conditions {
  readonly stage: number;
  /** Absent while the console sends no load. The figures then come from the instances. */
  readonly load?: LiveLoad | undefined;
  /** The strategy of nginx; absent at stages without nginx. */
  readonly strategy?: string | undefined;
  /** Absent without a control plane. */
  readonly balancing?: ChosenBalancing | undefined;
  readonly faults: readonly ObservedFault[];
}

/** The requests that ended during a sample or a period. */
export interface Figures {
  readonly durationMs: number;
  readonly requests: number;
  /** Requests with a status of 500 or more, or without a response, unless the client left. They have no latency. */
  readonly failed: number;
  /** Requests that were served, but took longer than `slowLimitMs`. */
  readonly slow: number;
  /** Absent if no request was served. */
  readonly meanMs?: number;
  readonly p90Ms?: number;
  readonly p99Ms?: number;
  /** The requests and the calls of other services that each instance has handled, by its name. */
  readonly handled: Readonly<Record<string, number>>;
}

/** About half a second of traffic. */
export interface Sample extends Figures {
  /** The end of the sample, on a clock that stands still without traffic. */
  readonly atMs: number;
}

/** The time between two changes. Its figures leave out the samples next to a change. */
export interface Period extends Figures {
  readonly number: number;
  /** The start of the period, on the clock of the samples. */
  readonly atMs: number;
  readonly conditions: Conditions;
  /** True if the period has too few seconds or requests for a comparison. */
  readonly isShort: boolean;
  /** The cost of the change that began the period: the requests that the other figures leave out. */
  readonly transition?: Pick<Figures, 'failed' | 'p99Ms'>;
}

/** A setting of the balancing, with the figures of its median round. A round lasts about two seconds. */
export interface RankedSetting {
  readonly conditions: Conditions;
  /** Without the rounds in which nginx has repeated pages by itself, because the shop was overloaded. */
  readonly rounds: number;
  /** The share of the requests that failed, or took longer than the ranking's `slowLimitMs`. */
  readonly badShare: number;
  readonly failedShare: number;
  /** The share of the traffic that went to instances with a fault. */
  readonly faultyShare: number;
  /** The mean number of requests in flight at instances with a fault. */
  readonly queued: number;
  readonly meanMs?: number | undefined;
  readonly p99Ms?: number | undefined;
  /**
   * `close`: a verdict needs more rounds of this setting. `oneClient`, `lucky` and `unlucky` have no rank: a hash cannot
   * see load, so chance has given the faulty instance less or more than its share.
   */
  readonly note?: 'best' | 'close' | 'oneClient' | 'lucky' | 'unlucky' | undefined;
}

/** The settings that were measured under the latest load and faults, the best first. */
export interface Ranking {
  /**
   * `open`: fewer than two settings have a rank. `overloaded`: the shop is slow or fails without a fault.
   * `underloaded`: too few requests are in flight for a queue.
   */
  readonly verdict: 'open' | 'winner' | 'tie' | 'noise' | 'overloaded' | 'underloaded';
  readonly slowLimitMs: number;
  readonly settings: readonly RankedSetting[];
  /** The verdict and its reason. Absent while the verdict is `open`, unless luck is the reason. */
  readonly sentence?: { readonly en: string; readonly zh: string };
}

/** The state of "Try all six". `step` counts within the phase. */
export interface TourProgress {
  readonly phase: 'warm-up' | 'measure' | 'repeat';
  readonly step: number;
  readonly strategy?: ClientStrategy;
}

export type TourEnd = 'strategy-changed' | 'too-little-traffic' | 'failed';

export interface BalancedInstance {
  readonly name: string;
  readonly service: string;
  /** Requests, and calls of other services. */
  readonly inFlight: number;
  readonly state?: 'down' | 'silent' | 'ejected' | undefined;
}

/** `restoring` lasts until the console has read the former state back. After `restore-failed` it has given up. */
export type ControlState = 'untouched' | 'changed' | 'restoring' | 'restored' | 'restore-failed';

/** An event of `GET /api/balancing/live`. */
export interface BalancingUpdate {
  readonly conditions: Conditions;
  readonly instances: readonly BalancedInstance[];
  readonly control: ControlState;
  readonly hasTraffic: boolean;
  /** True if the event has the whole history. Otherwise it has the latest sample and the latest period. */
  readonly isComplete: boolean;
  readonly samples: readonly Sample[];
  readonly periods: readonly Period[];
  /** Absent if the ranking has not changed since the previous event. */
  readonly ranking?: Ranking | undefined;
  /** Absent unless "Try all six" runs. */
  readonly tour?: TourProgress | undefined;
  /** Why "Try all six" has ended early. It stands until the operator's next change. */
  readonly tourEnd?: TourEnd | undefined;
}
