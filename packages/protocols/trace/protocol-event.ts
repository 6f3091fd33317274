import type { FaultAction } from '../commit/failpoints.js';

/**
 * Event of a transaction in one process. The events of all processes form a space-time diagram. The sending
 * process and the time of sending identify a message.
 */
export interface ProtocolEvent {
  readonly gid: string;
  /** For example inventory-1. */
  readonly process: string;
  /** Hybrid logical time in microseconds since the epoch; unique in its process. */
  readonly atUs: number;
  readonly what: What;
}

/**
 * `message` is a phase, its response (`prepare: done`, `prepare: refused out-of-stock`), execute or its
 * outcome.
 */
export type What =
  | { kind: 'sent'; message: string; branch?: number; attempt?: number; to: string }
  | { kind: 'received'; message: string; branch?: number; from: string; sentAtUs: number }
  | { kind: 'logged'; record: string; forced: boolean }
  /**
   * Durable change of a participant's branch, for example prepared, committed, refused out-of-stock. Inside a
   * local transaction it becomes durable with the commit. `service`: service of the branch, if several share
   * the process. `setSize`: the batch size, if the same statement changed several branches.
   */
  | { kind: 'did'; branch: number; state: string; service?: string; action?: string; setSize?: number }
  /** Order without a coordinator: one local transaction, or a sequence of them. */
  | { kind: 'began'; protocol: 'local' | 'best-effort' }
  /** A call without a response: it never arrived (failure), or its outcome is unknown (timeout). */
  | { kind: 'no-response'; message: string; branch: number; from: string; outcome: 'failure' | 'timeout' }
  | { kind: 'turned-away'; message: string; from: string; code: string }
  /** A handler has thrown an error, so the message gets no response. Customers may see events, so the error is not here. */
  | { kind: 'threw'; message: string; branch: number }
  | { kind: 'fault'; point: string; action: FaultAction }
  /** This coordinator has become active, and continues the transaction. */
  | { kind: 'took-over'; term: number; records: readonly string[] }
  /** 3PC: the participant decided without the coordinator. */
  | { kind: 'decided-alone'; branch: number; decision: 'committed' | 'aborted' }
  | { kind: 'diverged'; branches: readonly number[]; detail: string }
  | { kind: 'ended'; outcome: string }
  | ConsensusStep
  /** Recorded by the control plane: the process has ended, or has restarted. */
  | { kind: 'crashed' }
  | { kind: 'restarted' }
  /** The customer's knowledge after a timeout, and after asking again. Only `withCustomer` adds it. */
  | { kind: 'knows'; outcome: CallOutcome };

export type CallOutcome = 'success' | 'failure' | 'timeout';

/** A step towards an agreement in a consensus group. */
export interface ConsensusStep {
  readonly kind: 'consensus';
  readonly step: 'promised' | 'accepted' | 'chosen' | 'learned' | 'read' | 'voted' | 'elected' | 'committed';
  /** Number of the proposal, or term. */
  readonly number: number;
  /** Place in the log; 1 for a single decision. */
  readonly slot: number;
  readonly value: string;
}
