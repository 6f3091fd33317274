import { Phase as WirePhase, type BranchRequest } from '#generated/tristate/participant/v1/participant.js';
import type { Phase } from '#protocols/commit/phases.js';
import { gidPattern, type Branch } from '../branches/branch.js';
import { fromWire } from '../branches/formats.js';
import type { FenceState } from './branch-handler.js';

/** The phases of a repair, which belong to no protocol. Both are idempotent. */
export type RepairPhase = 'redo' | 'undo';
export type ParticipantPhase = Phase | RepairPhase;

/** Code of a branch that a repair has undone. A `redo` with this code reverts that undo. */
export const undoneCode = 'undone-by-repair';

export function isRepairPhase(phase: ParticipantPhase | undefined): phase is RepairPhase {
  return phase === 'redo' || phase === 'undo';
}

/** The phases, as in messages. */
export const wirePhase: Record<ParticipantPhase, WirePhase> = {
  apply: WirePhase.APPLY,
  cancel: WirePhase.CANCEL,
  try: WirePhase.TRY,
  confirm: WirePhase.CONFIRM,
  prepare: WirePhase.PREPARE,
  commit: WirePhase.COMMIT,
  abort: WirePhase.ABORT,
  'can-commit': WirePhase.CAN_COMMIT,
  'pre-commit': WirePhase.PRE_COMMIT,
  'do-commit': WirePhase.DO_COMMIT,
  redo: WirePhase.REDO,
  undo: WirePhase.UNDO,
};

const phaseOfWire = new Map(
  Object.entries(wirePhase).map(([phase, wire]) => [wire, phase as ParticipantPhase]),
);

/** Undefined for a value that is no phase. */
export function toParticipantPhase(wire: WirePhase): ParticipantPhase | undefined {
  return phaseOfWire.get(wire);
}

/** Undefined for a value that is no phase of a commit protocol. */
export function toPhase(wire: WirePhase): Phase | undefined {
  const phase = phaseOfWire.get(wire);
  return isRepairPhase(phase) ? undefined : phase;
}

/** A message that passed validation. Only the handler of its action can check the payload. */
export interface ValidMessage {
  readonly phase: ParticipantPhase;
  readonly action: Branch | undefined;
}

/** Exceeds the branches of any transaction. The fence stores a smallint. */
const maxBranches = 64;

/** Decisions need no action and no payload: they read both from the books. */
export const decisions: ReadonlySet<ParticipantPhase> = new Set([
  'confirm',
  'cancel',
  'commit',
  'abort',
  'pre-commit',
  'do-commit',
]);

/**
 * Undefined if the message is invalid: it must not have any effect. Hand-written for speed, since it checks
 * every message.
 */
export function validMessage(request: BranchRequest): ValidMessage | undefined {
  const { gid, branch, phase: wire, action: wrapped, term } = request;
  const phase = toParticipantPhase(wire);
  if (phase === undefined || !gidPattern.test(gid) || !isIndex(branch, maxBranches)) return undefined;
  if (!isPositive(term, Number.MAX_SAFE_INTEGER)) return undefined;
  const action = fromWire(wrapped);
  return action !== undefined || decisions.has(phase) ? { phase, action } : undefined;
}

function isPositive(value: number, max: number): boolean {
  return Number.isInteger(value) && value > 0 && value <= max;
}

/** Whether the value is an integer from 0 to below `end`. */
function isIndex(value: number, end: number): boolean {
  return Number.isInteger(value) && value >= 0 && value < end;
}

/** Cause of a rejected message. The coordinator retries, since this is neither a success nor a failure. */
export type InvalidCode =
  | 'old-term'
  | 'invalid-message'
  /** A repair has found books that do not prove what has happened. */
  | 'unproven'
  /** A decision for a branch that was never prepared or tried here. */
  | 'unknown-transaction'
  /** The participant has carried out the opposite decision. A correct coordinator never sends both. */
  | 'contradiction';

/**
 * A participant's answer to a message. `did` names the durable change that the message has caused, such as `committed`,
 * for the trace. `batchSize` is the number of branches that the same SQL statement has changed.
 */
export type Answer =
  | { readonly type: 'done'; readonly did?: string; readonly batchSize?: number }
  | { readonly type: 'refused'; readonly code: string; readonly did?: string; readonly batchSize?: number }
  | { readonly type: 'invalid'; readonly code: InvalidCode };

/** A success without a change. */
export const doneBefore: Answer = { type: 'done' };

export const invalid = (code: InvalidCode): Answer => ({ type: 'invalid', code });

export const done = (did: string, fresh: boolean, batchSize = 1): Answer =>
  fresh ? { type: 'done', did, batchSize } : doneBefore;

/** The fence does not match the decision. */
export function contradicted(fence: FenceState | undefined): Answer {
  return invalid(fence === undefined ? 'unknown-transaction' : 'contradiction');
}
