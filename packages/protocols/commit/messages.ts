/**
 * Types of all commit protocols, from the side of the coordinator. A protocol is a pure function `step(state,
 * event) → {state, effects}`. Time, messages and log records arrive as events. The runtime executes the
 * effects in order.
 */

import { invalidPayloadCode, type Phase, type AbortCode } from './phases.js';

/** A participant cannot follow a decision, because it has carried out the opposite one. */
export const contradictionCode = 'contradiction';

/** A full coordinator has aborted the transaction instead of starting it. */
export const overloadedCode = 'too-many-orders';

const refusalCodes = [overloadedCode, 'unknown-participant', 'unknown-action', invalidPayloadCode] as const;
export type RefusalCode = (typeof refusalCodes)[number];

/** Whether the coordinator may have aborted the transaction instead of starting it. No branch has got a message then. */
export function isRefusal(code: AbortCode): code is RefusalCode {
  return refusalCodes.some((one) => one === code);
}

export type Outcome = { outcome: 'committed' } | { outcome: 'aborted'; code: AbortCode };

/**
 * Log of one transaction. Only the log survives a crash of the coordinator. All other state is derived from
 * it.
 */
export type LogRecord =
  | { kind: 'begin' }
  /** 3PC: all branches have voted yes, and may commit without a further message. */
  | { kind: 'pre-commit' }
  | { kind: 'commit' }
  | { kind: 'abort'; code: AbortCode }
  /** Branches whose outcome differs from the decision: 3PC during a network partition, or damaged data. */
  | { kind: 'diverged'; branches: readonly number[] }
  | { kind: 'end' };

export type Timer = 'retry' | 'timeout';

export type Event =
  | { type: 'begin' }
  | { type: 'done'; branch: number; phase: Phase }
  | { type: 'refused'; branch: number; phase: Phase; code: AbortCode }
  /** 3PC, not requested: the participant has decided without the coordinator, after its silence. */
  | { type: 'decided-alone'; branch: number; outcome: 'committed' | 'aborted' }
  /** Timer with this `round` has expired. Timers of earlier rounds are ignored. */
  | { type: 'timer'; timer: Timer; round: number }
  /** The coordinator has restarted and read these records, in the order of their writes. */
  | { type: 'recover'; records: readonly LogRecord[] };

export type Effect =
  /**
   * `forced`: the record is on disk before the next effect is executed. Other records can be lost in a crash.
   */
  | { type: 'persist'; record: LogRecord; forced: boolean }
  /** The message can be lost, delayed or duplicated. `attempt` counts from 1. */
  | { type: 'send'; branch: number; phase: Phase; attempt: number; code: AbortCode }
  | { type: 'schedule'; timer: Timer; round: number; delayMs: number }
  /** All known branches whose outcome differs from the decision. An operator must be notified. */
  | { type: 'diverged'; branches: readonly number[] }
  /** Sends the outcome to the callers of this transaction. */
  | { type: 'reply'; outcome: Outcome }
  /** The transaction has ended: the runtime can delete its state. */
  | { type: 'forget' };

export interface Step<State> {
  readonly state: State;
  readonly effects: readonly Effect[];
}

/** The message that asks for a vote, and those that deliver the decision. */
export interface VotingPhases {
  readonly vote: Phase;
  readonly commit: Phase;
  readonly abort: Phase;
}

/** Commit protocol for a transaction with `branchCount` branches. */
export interface CommitProtocol<State> {
  /** False if an interrupted transaction is left as it is. Its request must then never be repeated. */
  readonly recovers: boolean;
  /** Whether the begin record is on disk before the first message. Otherwise the log may lack a begun transaction. */
  readonly forcesBegin: boolean;
  /** Whether a transaction without a decision in the log is aborted when one of its branches asks. */
  readonly presumesAbort: boolean;
  /** Whether a yes vote is a prepared transaction of the database, which holds its locks until the decision. */
  readonly prepares: boolean;
  /** Whether a participant may decide during a silence of the coordinator. */
  readonly decidesAlone: boolean;
  /** Undefined if branches do not vote, and so never wait for a decision. */
  readonly voting: VotingPhases | undefined;
  /** @param isOrder whether the last branch only sets the status of an order. Default: true. */
  initial(branchCount: number, isOrder?: boolean): State;
  step(state: State, event: Event): Step<State>;
}

// Longer than a response takes under load: a retry competes with the first attempt.
const firstRetryMs = 500;
const maxRetryMs = 2_000;

/**
 * Time to wait for the response to an attempt before the next one. There is no maximum of attempts: giving up
 * would leave locks or money behind.
 */
export function retryDelayMs(attempt: number): number {
  return Math.min(maxRetryMs, firstRetryMs * 2 ** Math.min(attempt - 1, 10));
}
