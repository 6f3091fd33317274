import type { LogRecord } from '#protocols/commit/messages.js';
import type { Phase } from '#protocols/commit/phases.js';
import type { FaultAction } from '#protocols/commit/failpoints.js';
import type { CallOutcome } from '#protocols/trace/protocol-event.js';

type Decision = 'committed' | 'aborted';

/**
 * Place of a fault: `coordinator.decision.after-log` is after the step `decision`, at `after-log`.
 * No failpoint has the moment `before-receive`, at which the console draws a pause of the whole process.
 */
export type Moment =
  | 'before-receive'
  | 'before-log'
  | 'after-log'
  | 'before-send'
  | 'after-receive'
  | 'before-reply';

/** Sentences about the steps of a transaction, in one language. Names of processes are arguments. */
export interface Sentences {
  readonly customer: {
    readonly asks: Readonly<Record<string, ((to: string) => string) | undefined>>;
    readonly response: (from: string, response: string) => string;
    readonly knows: Readonly<Record<CallOutcome, string>>;
  };
  readonly execute: (from: string, to: string) => string;
  readonly outcome: (from: string, to: string, outcome: string) => string;
  /** `undo` and `release` are the two meanings of the phase `cancel`: in a saga, and in TCC. */
  readonly requests: Readonly<
    Record<Exclude<Phase, 'cancel'> | 'undo' | 'release' | 'redo', (from: string, to: string) => string>
  >;
  readonly attempt: (number: number) => string;
  readonly votesYes: (from: string) => string;
  readonly votesNo: (from: string, code: string) => string;
  readonly done: (from: string, phase: string) => string;
  readonly refused: (from: string, phase: string, code: string) => string;
  readonly inDoubt: (from: string, to: string) => string;
  readonly oldTerm: (from: string, to: string) => string;
  readonly reportsAlone: (from: string, to: string, decision: Decision) => string;
  readonly other: (from: string, to: string, text: string) => string;
  readonly noReceipt: string;
  readonly inFlight: string;
  readonly late: (message: string, from: string, to: string, ms: string) => string;
  readonly again: (message: string, to: string) => string;
  readonly logged: Readonly<Record<LogRecord['kind'], (process: string) => string>>;
  readonly localCommit: string;
  readonly localAbort: string;
  readonly states: Readonly<Record<string, ((process: string) => string) | undefined>>;
  readonly refusedState: (process: string, code: string) => string;
  readonly inBatch: (branches: number) => string;
  readonly inside: (service: string, state: string) => string;
  readonly began: Readonly<Record<'local' | 'best-effort', string>>;
  readonly noResponse: (from: string, message: string) => string;
  readonly unreached: (from: string, message: string) => string;
  readonly turnedAway: (process: string, message: string, from: string, code: string) => string;
  readonly threw: (process: string, message: string) => string;
  readonly faults: Readonly<Record<FaultAction, (process: string, when: string, step: string) => string>>;
  readonly moments: Readonly<Record<Moment, (step: string) => string>>;
  readonly crashAfterDecision: (process: string, decision: string) => string;
  readonly crashed: (process: string) => string;
  readonly restarted: (process: string) => string;
  readonly tookOver: (process: string, term: number) => string;
  readonly foundDecision: (decision: string) => string;
  readonly foundNone: string;
  readonly decidedAlone: (process: string, decision: Decision) => string;
  readonly diverged: string;
  readonly ended: (outcome: string) => string;
  /** Branches that wait for the decision. */
  readonly held: (count: number, isLocked: boolean) => string;
  readonly repeated: (times: number) => string;
  /** Joins two sentences. */
  readonly space: string;
}

/** Whether a term is from after a failover of the database. */
export const hasJumped = (term: number): boolean => term > 1_000_000;
