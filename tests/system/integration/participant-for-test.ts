import { BranchReply_Result, type BranchRequest } from '#generated/tristate/participant/v1/participant.js';
import { noFailpoints } from '#service-kit/faults/failpoints.js';
import type { Branch } from '#transactions/branches/branch.js';
import { toWire } from '#transactions/branches/formats.js';
import { Participant, type ParticipantOptions } from '#transactions/participant/participant.js';
import { wirePhase, type ParticipantPhase } from '#transactions/participant/branch-message.js';
import type { BranchDatabase } from '#transactions/participant/branch-database.js';
import { OrderTrace } from '#services/order/domain/order-trace.js';
import { Trace } from '#service-kit/trace/trace.js';
import { debitAccount } from '#services/account/adapters/debit-account.js';
import { reserveStock } from '#services/inventory/adapters/reserve-stock.js';
import { confirmOrder } from '#services/order/adapters/confirm-order.js';
import { newMetricsForTest, silent } from './postgres-for-test.js';

/** A participant without branches. */
export function newBareParticipantForTest(
  database: BranchDatabase,
  options: Partial<ParticipantOptions> = {},
): Participant {
  return new Participant({
    service: undefined,
    database,
    metrics: options.metrics ?? newMetricsForTest(),
    logger: silent,
    failpoints: noFailpoints,
    trace: new Trace('participant-1'),
    ...options,
  });
}

/** A participant with the shop's real branches. */
export function newParticipantForTest(
  database: BranchDatabase,
  options: Partial<ParticipantOptions> = {},
): Participant {
  const participant = newBareParticipantForTest(database, options);
  participant.register(debitAccount);
  participant.register(reserveStock(() => undefined));
  participant.register(confirmOrder);
  return participant;
}

export interface Message {
  readonly gid: string;
  readonly action: Branch | undefined;
  readonly phase: ParticipantPhase;
  readonly attempt?: number;
  readonly term?: number;
  readonly branch?: number;
}

export function requestOf({ gid, action, phase, attempt = 1, term = 1, branch = 0 }: Message): BranchRequest {
  return {
    gid,
    branch,
    phase: wirePhase[phase],
    action: action === undefined ? undefined : toWire(action),
    attempt,
    code: 'aborted-by-test',
    correlationId: '',
    term,
    sender: 'test',
    sentAtUs: 0,
  };
}

/** Sends a message. The result is `done`, the code of a rejection, or `silent`. */
export async function ask(participant: Participant, message: Message): Promise<string> {
  const [reply] = await participant.handle(requestOf(message));
  if (reply === undefined) return 'silent';
  return reply.result === BranchReply_Result.DONE ? 'done' : reply.code;
}

/** Its events are discarded. */
export function newOrderTraceForTest(): OrderTrace {
  return new OrderTrace(new Trace('order-1'));
}
