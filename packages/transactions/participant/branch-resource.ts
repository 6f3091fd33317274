import { z } from 'zod';
import { branchPrefix } from '#contract/internal-paths.js';
import { actionNamePattern } from '../branches/branch.js';
import type { BranchKey } from './branch-handler.js';

/**
 * A branch as a REST resource. PUT sets its target state, and may be repeated. A rejection is a normal
 * response (200).
 */
export function branchPath({ gid, branch }: BranchKey): string {
  return `${branchPrefix}/${gid}/${branch}`;
}

/** A `TaggedAction`. Its handler checks the payload. */
const actionSchema = z.looseObject({ $case: z.string().regex(actionNamePattern) });

/** Sending process and hybrid time. A diagram uses them to connect both ends of a message. */
const sending = { sender: z.string(), sentAtUs: z.int().nonnegative() };

export const branchChangeSchema = z.discriminatedUnion('state', [
  z.strictObject({ state: z.literal('applied'), action: actionSchema, ...sending }),
  /** `code`: cause of the abort. */
  z.strictObject({
    state: z.literal('cancelled'),
    action: actionSchema,
    code: z.string().min(1),
    ...sending,
  }),
]);
export type BranchChange = z.infer<typeof branchChangeSchema>;

export const branchAnswerSchema = z.discriminatedUnion('outcome', [
  z.strictObject({ outcome: z.literal('done') }),
  z.strictObject({ outcome: z.literal('refused'), code: z.string() }),
]);
export type BranchAnswer = z.infer<typeof branchAnswerSchema>;

export const branchReplySchema = z.strictObject({
  answer: branchAnswerSchema,
  ...sending,
  /** A `ReportedPosition`, in a shop with several clusters. */
  position: z.string().optional(),
});
export type BranchReply = z.infer<typeof branchReplySchema>;

export type BranchPhase = 'apply' | 'cancel';

/** Text of a response, as in the gRPC transport. */
export function replyText(phase: BranchPhase, answer: BranchAnswer): string {
  return `${phase}: ${answer.outcome === 'refused' ? `refused ${answer.code}` : 'done'}`;
}

/** State of a branch after the participant's response. */
export function stateAfter(phase: BranchPhase, answer: BranchAnswer): string {
  if (answer.outcome === 'refused') return `refused ${answer.code}`;
  return phase === 'apply' ? 'applied' : 'cancelled';
}

export const gidSchema = z.uuid();
export const branchIndexSchema = z.coerce.number().int().min(0).max(63);
