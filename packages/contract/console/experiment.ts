import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import type { CustomerCase } from './customer-case.js';
import type { Counts, Work } from './pulse.js';

/** The result of `tristate run`. */
export interface ExperimentReport {
  readonly question: string;
  /**
   * The answer to `question`. If the expectations hold, it is the answer that the experiment file provides. Otherwise
   * it is a generated sentence that says which variant won, what failed, or why the result is in doubt.
   */
  readonly answer: string;
  /** `answer` in Chinese, for the console. It is in English if the experiment file's answer has no translation. */
  readonly zh: { readonly answer: string; readonly question?: string };
  /** An example of the failed check, or else of any damage. Absent if no single request shows the problem. */
  readonly case?: CustomerCase;
  /** The shop that `--keep` has left running. */
  readonly keptShop?: KeptShop;
  readonly about?: string;
  readonly file: { readonly name: string; readonly text: string };
  /** ISO 8601. */
  readonly recordedAt: string;
  readonly version: string;
  readonly machine: { readonly cores: number; readonly memoryMb: number };
  /** The shop of `--url` or `--kube`. Absent: the experiment started its own shops. */
  readonly target?: string;
  /** The capacity to which rates such as `45%` refer. */
  readonly capacity?: CapacityReport;
  readonly rounds: number;
  readonly variants: readonly VariantReport[];
  readonly figures: readonly FigureReport[];
  readonly expectations: readonly ExpectationReport[];
  /** The longest outage beside a user's command, if it was long, and no expectation limits it. */
  readonly longOutageMs?: number;
  readonly verdict: ExperimentVerdict;
}

export interface KeptShop {
  readonly variant: string;
  readonly round: number;
  /** Its state folder, for `--state`. */
  readonly state: string;
  /** Commands for a shell that inspect the shop. */
  readonly queries: readonly string[];
  /** The commands that repair the orders of the case. */
  readonly repairs?: readonly string[];
  /** The command that stops the shop, and deletes its data. */
  readonly stop: string;
}

export interface CapacityReport {
  /** Requests per second. */
  readonly rate: number;
  /**
   * The range in which the capacity lies, in requests per second, as found by loading the shop at several rates. `max`
   * is null if the shop served the highest rate that was tried. Absent in reports of earlier releases.
   */
  readonly range?: { readonly min: number; readonly max: number | null };
  readonly bottleneck: string;
}

export type ExperimentVerdict = 'holds' | 'fails' | 'undecided';

export interface VariantReport {
  readonly name: string;
  readonly stage: number;
  /** One for each round. */
  readonly trials: readonly TrialReport[];
}

/** One run of the load and the timeline. */
export interface TrialReport {
  /** By the key of each figure. null: there was nothing to measure, such as a latency without a response. */
  readonly figures: Readonly<Record<string, number | null>>;
  /** The keys of the figures that may be higher: the shop had not recovered when the load ended. */
  readonly lowerBounds?: readonly string[];
  readonly course: TimeSeries;
  /** Absent in reports of earlier releases. */
  readonly latencies?: LatencyHistogram;
  /** By status and code, or by the reason of a missing response: requests that ended so, and retried attempts. */
  readonly failures?: Readonly<Record<string, { readonly final: number; readonly retried: number }>>;
  /** Only with the figure `capacity`. */
  readonly capacity?: CapacityReport;
  /** The CPU quotas, and what enforces them, as a sentence. Absent for a shop without quotas. */
  readonly machines?: string;
  /** A sentence that lists the instances' software versions. Absent if all ran the same version throughout. */
  readonly versions?: string;
  /** null: the shop did not respond to the check. */
  readonly invariants: {
    readonly ok: boolean;
    readonly count: number;
    readonly broken: readonly string[];
    /** The broken invariants with their values. `orders` is absent for an invariant that is not about orders. */
    readonly violations?: readonly Violation[];
    /** The number of orders on which the services disagree. An order that violates several invariants counts once. */
    readonly damagedOrders?: number;
    /**
     * Set only if invariants were broken before a command. `broken`, `violations` and `damagedOrders` then describe only
     * the new damage, whereas `ok` describes the whole shop.
     */
    readonly earlier?: { readonly broken: readonly string[]; readonly damagedOrders: number };
  } | null;
  /** Reasons why the figures may not answer the question. */
  readonly doubts: readonly Doubt[];
  /** True if the shop was overloaded before the first step of the timeline. */
  readonly wasOverloadedEarly?: true;
  /**
   * Set only if the trial has `doubts` but has still tested something: its timeline steps, such as a kill, took effect,
   * and enough requests were answered.
   */
  readonly idleEstimates?: IdleEstimates;
  /** An order that a fault has hit. */
  readonly order?: { readonly id: string; readonly events: readonly ProtocolEvent[] };
  /**
   * Set only for `tristate run FILE -- COMMAND`. The period in which the command ran is also in `course.marks`, as an
   * entry with the verb `command`.
   */
  readonly command?: CommandReport;
}

/** The latencies of the requests that the report's first figure of latency counts. */
export interface LatencyHistogram {
  /** The key of that figure. */
  readonly figure: string;
  /** The responses in each bin. Bin N begins at 0.1 ms × 10^(N / 10), and bin 0 includes all faster responses. */
  readonly counts: readonly number[];
  /** The requests without an expected response. */
  readonly errors: number;
  /** The `limit` of that figure, if the file sets a limit. */
  readonly limitMs?: number | undefined;
}

/** How a process has ended. Exactly one of the two fields is null. */
export interface CommandEnd {
  readonly exitCode: number | null;
  readonly signal: string | null;
  /** Only in a cluster: why a rollout that the command has started is not known to have ended. */
  readonly unfinished?: string;
}

/** The COMMAND of `tristate run FILE -- COMMAND`. `fromMs` and `toMs` count from the start of the measurement. */
export interface CommandReport extends CommandEnd {
  readonly line: string;
  readonly fromMs: number;
  readonly toMs: number;
  /** An invariant was broken before the load began, so the command may not be the cause. */
  readonly wasBrokenBefore?: true;
  /** The checks that every command gets. They are also listed among the report's `expectations`. */
  readonly checks?: readonly CommandCheck[];
  /** The first 20 differences between the customers' own books and the shop. */
  readonly differences?: readonly Difference[];
  /** The routes and checks on which the verdict says nothing. */
  readonly leftOut?: readonly LeftOut[];
  readonly versions?: readonly VersionReport[];
  /** The versions that were on probation, such as `account 1.2.0 (canary, 10 %)`. Absent if there was no verdict. */
  readonly newVersions?: readonly string[];
  /** A sentence for each field in which the answers of a new version differ from the old. They fail no check. */
  readonly shapeChanges?: readonly string[];
}

export interface CommandCheck extends Pick<ExpectationReport, 'text' | 'verdict' | 'observed' | 'zh'> {
  /** Names the check for programs. Absent in reports of earlier releases. */
  readonly code?: 'books' | 'serving' | 'routes' | 'orders';
}

export interface LeftOut {
  readonly subject: string;
  /**
   * - `no-step`: the test shoppers do not know the route.
   * - `other-service`: the new version could answer the route, but nginx sends it to another service.
   * - `no-answer`: the run ended before the check got a right answer.
   * - `price-changing`: orders were charged at more than one price.
   * - `cache-trouble`: the cache may serve old values while Redis does not respond, or the shop is overloaded.
   * - `unread-before`: the shop did not answer the reading before the command.
   */
  readonly reason:
    | 'no-step'
    | 'other-service'
    | 'no-answer'
    | 'price-changing'
    | 'cache-trouble'
    | 'unread-before';
}

export interface Difference {
  readonly text: string;
  /** The order that the difference has damaged. */
  readonly orderId?: string | undefined;
  /** The route that has given a wrong answer, such as `GET /api/orders`. */
  readonly route?: string | undefined;
}

/** The work of one version of a service during the load, for all customers, as its instances have counted it. */
export interface VersionReport extends Omit<Work, 'durationMs'> {
  readonly service: string;
  readonly version: string;
  /** null without a request. */
  readonly meanLatencyMs: number | null;
  /** The damaged orders in which this version took part, among the latest 200 that the processes still remember. */
  readonly damagedOrders: number;
}

export interface Violation {
  readonly name: string;
  readonly expected: string;
  readonly actual: string;
  readonly orders?: number | undefined;
  /** True if only a deadline was missed, such as the 30 s for which an order may be pending. */
  readonly isDeadline?: boolean | undefined;
}

/** The requests of a trial over time, in bins by their scheduled start. */
export interface TimeSeries {
  readonly durationMs: number;
  readonly binMs: number;
  readonly outcomes: Readonly<Record<keyof Counts, readonly number[]>>;
  /**
   * For each bin, the number of orders that the shop confirmed and later lost. They also count as successes in
   * `outcomes`. Absent if no order was lost.
   */
  readonly lost?: readonly number[];
  /**
   * For each bin, the number of confirmed orders that still exist, but break an invariant. They also count as successes
   * in `outcomes`. Absent if there are no such orders.
   */
  readonly damaged?: readonly number[];
  /**
   * The orders that each primary confirmed, in bins by the time of the response, with the oldest primary first. The
   * epoch is null for orders whose response does not show the primary. Absent unless the primary changed.
   */
  readonly primaries?: readonly {
    readonly epoch: number | null;
    readonly counts: readonly number[];
    /** The part of `counts` that the shop lost later. */
    readonly lost: readonly number[];
    /** The part of `counts` that breaks an invariant. Absent if no order of this primary does. */
    readonly damaged?: readonly number[];
  }[];
  readonly p99Ms: readonly (number | null)[];
  /** Requests without an expected response, which have no latency. */
  readonly errors?: readonly number[];
  /** Only if clients retry. Attempts count at their start, and successes at their response. */
  readonly retries?: { readonly attempts: readonly number[]; readonly successes: readonly number[] };
  /** Responses of each instance. */
  readonly servedBy: Readonly<Record<string, readonly number[]>>;
  readonly marks: readonly StepMark[];
}

/** A step of the timeline, as it has happened. */
export interface StepMark {
  readonly verb: string;
  /** The step with its roles resolved: `slow inventory-2 by 200ms`. */
  readonly label: string;
  /** `label` in Chinese. Absent in reports of earlier releases. */
  readonly zh?: string;
  /** Set only for the verb `fault`: the number of times that the step of an order has met it. */
  readonly hits?: number;
  readonly targets: readonly string[];
  /** When the shop was told to take the step. Its effect began between this time and its confirmation at `fromMs`. */
  readonly requestedAtMs?: number;
  readonly fromMs: number;
  readonly toMs: number;
  readonly acted: boolean;
  /** `clock`: the offset that each process has reported. */
  readonly offsetsMs?: Readonly<Record<string, number>>;
  /** Set only for the verb `repair`: the number of orders that the step has completed or undone. */
  readonly repairedOrders?: number;
  /** Set only for the verb `release`, whose `toMs` is the end of its rollout: the new version of each target. */
  readonly versions?: Readonly<Record<string, string>>;
}

export interface Doubt {
  readonly code:
    | 'starved'
    | 'never-acted'
    | 'step-late'
    | 'load-late'
    | 'no-response'
    | 'unmeasured'
    | 'command';
  readonly text: string;
}

/** For a trial that ran slowly on a busy machine: estimates of what it would have measured on an idle machine. */
export interface IdleEstimates {
  /**
   * True if the load generator sent its requests on schedule, and few requests were slow or shed before the first step
   * of the timeline.
   */
  readonly keptUp: boolean;
  /** True if `keptUp` is true, and every step of the timeline also began and ended on time. */
  readonly wasOnSchedule: boolean;
  /**
   * Maps a figure's key (`FigureReport.key`) to its estimate. A figure has no estimate if it measures speed, such as a
   * latency or the capacity, or if too few of its requests were answered.
   */
  readonly figures: Readonly<Record<string, IdleEstimate>>;
}

export interface IdleEstimate {
  /**
   * The best estimate of the figure. A figure that counts successes or failures is computed as if the requests that
   * were shed or timed out had succeeded. A timeout remains a failure only if `keptUp` is true and a step of the
   * timeline, such as a kill, explains the timeout.
   */
  readonly adjusted: number;
  /**
   * `min` and `max` bound the value on an idle machine. They allow for every request that the slow machine may have
   * affected. `max` is null if there is no upper bound.
   */
  readonly min: number;
  readonly max: number | null;
}

export type FigureUnit = 'count' | 'factor' | 'percent' | 'ms' | 'per-request' | 'per-second' | 'mb';

/** The values of all rounds. */
export interface Spread {
  readonly median: number;
  readonly min: number;
  readonly max: number;
  /** The true value of a round may be higher. */
  readonly isLowerBound?: true;
  /** True if a doubtful trial of this variant may have changed the value. */
  readonly isDoubtful?: true;
}

export interface FigureReport {
  /** The figure with its qualifiers: `share of inventory-2 during 5s-15s`. */
  readonly key: string;
  /** `key` in Chinese. Absent in reports of earlier releases. */
  readonly zh?: { readonly key: string };
  /** The same for a reader: `Share of inventory-2, 5 to 15 s`. */
  readonly label?: string;
  readonly unit: FigureUnit;
  /** Absent for a figure that only describes. */
  readonly better?: 'lower' | 'higher';
  /** In the order of the variants. null: a round has no value. */
  readonly spreads: readonly (Spread | null)[];
  /**
   * True if the problem behind a trial's `doubts` may have changed this figure. For example, a busy machine distorts
   * all latencies, but leaves most counts unchanged.
   */
  readonly isDoubtful?: true;
  /** The variant whose worst round beats the best round of every other one. */
  readonly winner: string | null;
}

export interface ExpectationReport {
  readonly text: string;
  readonly line: number;
  readonly variant: string;
  readonly verdict: ExperimentVerdict;
  readonly observed: string;
  /** `text` and `observed` in Chinese. Absent in reports of earlier releases. */
  readonly zh?: { readonly text: string; readonly observed: string };
  /** The rounds that break it, counted from 1, also if they are doubtful. Absent if no single round does. */
  readonly failedRounds?: readonly number[];
  /** Set only for the checks of a user's command. */
  readonly code?: CommandCheck['code'];
  /** For a failed expectation of the invariants, their unexpected state. `doubtful`: a doubt prevents the verdict. */
  readonly reason?: 'broken' | 'unbroken' | 'doubtful';
}

/** The progress of `tristate run --events`, one JSON object on each line. */
export type ExperimentEvent =
  | { readonly kind: 'notice'; readonly text: string; readonly zh?: string }
  | {
      readonly kind: 'trial';
      /** Counted from 1. */
      readonly number: number;
      readonly of: number;
      readonly variant: string;
      readonly round: number;
    }
  | { readonly kind: 'phase'; readonly phase: TrialPhase; readonly detail: string; readonly zh?: string }
  | { readonly kind: 'report'; readonly report: ExperimentReport }
  | { readonly kind: 'invalid'; readonly problems: readonly FileProblem[] }
  | { readonly kind: 'unfinished'; readonly error: string };

export type TrialPhase = 'start' | 'visitors' | 'load' | 'settle' | 'stop';

export interface FileProblem {
  readonly line: number;
  readonly column: number;
  readonly message: string;
  /** `message` in Chinese. */
  readonly zh: string;
}
