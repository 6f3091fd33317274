import { Problem } from '#contract/errors/problem.js';
import { reportPosition, reportsPositions } from '#database/consistency/reported-position.js';
import type { Database } from '#database/postgres/database.js';
import { currentScope } from '#service-kit/logging/correlation.js';
import type { Trace } from '#service-kit/trace/trace.js';
import type { BranchKey } from './branch-handler.js';
import { replyText, stateAfter, type BranchPhase, type BranchReply } from './branch-resource.js';
import { applyBranch, cancelBranch } from './local-branch.js';
import type { Participant } from './participant.js';

/** Request to execute or undo one branch. */
export interface SingleBranch {
  readonly key: BranchKey;
  readonly phase: BranchPhase;
  readonly action: string;
  readonly payload: unknown;
  /** Cause of a cancellation. */
  readonly code: string;
  readonly sender: string;
  readonly sentAtUs: number;
}

export interface BranchesParts {
  readonly database: Database;
  readonly participant: Pick<Participant, 'has' | 'handler'>;
  readonly trace: Trace;
}

/**
 * Executes a branch in a transaction of its own, in stages without a coordinator.
 *
 * @throws Error if the outcome is unknown
 */
export async function executeBranch(
  { database, participant, trace }: BranchesParts,
  { key, phase, action, payload: given, code, sender, sentAtUs }: SingleBranch,
): Promise<BranchReply> {
  if (!participant.has(action)) throw new Problem('bad-request', `This service does not execute ${action}`);
  const { gid, branch } = key;
  const handler = participant.handler(action);
  const payload = handler.action.payload.safeParse(given);
  if (!payload.success) throw new Problem('validation-failed', `The payload does not match ${action}`);
  const local = { sql: database, handler, key, payload: payload.data };
  const correlationId = currentScope()?.correlationId ?? '';
  trace.received(gid, correlationId, { message: phase, branch, from: sender, sentAtUs });
  const { epoch } = database.members;
  const answer = await (phase === 'apply' ? applyBranch(local) : cancelBranch(local, code));
  trace.record(gid, correlationId, { kind: 'did', branch, state: stateAfter(phase, answer) });
  const position = reportsPositions(database) ? await reportPosition(database, epoch) : undefined;
  const message = replyText(phase, answer);
  const repliedAtUs = trace.record(gid, correlationId, { kind: 'sent', message, branch, to: sender });
  return {
    answer,
    sender: trace.process,
    sentAtUs: repliedAtUs,
    ...(position !== undefined && { position }),
  };
}
