/** Protocols whose callers share one connection. Each adds a layer to the one before. */
export const replyLayers = ['text', 'frames', 'ids'] as const;
/** Protocols under overload. */
export const overloadLayers = ['ids', 'deadline', 'cancel', 'not-begun'] as const;
export type ReplyLayer = (typeof replyLayers)[number];
export type OverloadLayer = (typeof overloadLayers)[number];

/** Replies that the callers of a shared connection got. */
export interface Replies {
  readonly layer: ReplyLayer;
  readonly callers: number;
  readonly calls: number;
  readonly correct: number;
  /** Calls that got the reply of another one, or several replies at once. */
  readonly wrong: number;
  readonly unanswered: number;
}

/** Outcomes of all calls during an overload. */
export interface Outcomes {
  readonly layer: OverloadLayer;
  readonly success: number;
  /** Failures without any work. */
  readonly notBegun: number;
  /** Timeouts: the caller does not know whether the work was done. */
  readonly unknown: number;
  /** Completed work whose caller never got a reply. */
  readonly wasted: number;
  /** Time that half of the callers waited for their outcome. */
  readonly p50Ms: number;
  /** Calls that were reported as not begun, and have an effect. Zero in a correct protocol. */
  readonly falseFailures: number;
  /** Successes without an effect. Zero in a correct protocol. */
  readonly falseSuccesses: number;
}

/** The server works on one call at a time: it can do 200 calls/s. */
export const workMs = 5;
/** Callers under overload. Each calls again as soon as it has an outcome. */
export const overloadCallers = 64;
/** From then on a reply has no use for its caller. */
export const patienceMs = 100;

/** Calls take different times, so that replies overtake each other. */
export function workOf(call: number): number {
  return (call * 7) % 5;
}

export type ServerPlan =
  | { readonly part: 'replies'; readonly layer: ReplyLayer }
  | { readonly part: 'overload'; readonly layer: OverloadLayer };

export type ClientPlan = { readonly port: number } & (
  | {
      readonly part: 'replies';
      readonly layer: ReplyLayer;
      readonly callers: number;
      readonly calls: number;
    }
  | { readonly part: 'overload'; readonly layer: OverloadLayer; readonly seconds: number }
);

/** The outcomes in the view of the callers, by the number of the call. */
export interface CallerReport {
  readonly ends: ReadonlyArray<'success' | 'failure' | 'timeout'>;
  readonly p50Ms: number;
}
