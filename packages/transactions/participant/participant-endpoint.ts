import {
  BranchReply,
  ParticipantService,
  type BranchRequest,
  type ListErrorsRequest,
  type ParticipantServer,
} from '#generated/tristate/participant/v1/participant.js';
import type { Branch as WireBranch, PayloadCheck } from '#generated/tristate/transaction/v1/transaction.js';
import { fieldErrorsOf } from '#contract/errors/field-errors.js';
import { Problem } from '#contract/errors/problem.js';
import { untilReachable } from '#database/postgres/wait-for-start.js';
import type { ServiceServer } from '#service-kit/calls/service-server.js';
import { StreamEndpoint } from '#service-kit/grpc/stream-endpoint.js';
import { unary } from '#service-kit/grpc/unary-handler.js';
import type { Logger } from '#service-kit/logging/logger.js';
import { fromWire } from '../branches/formats.js';
import type { Participant } from './participant.js';
import { handleInSpan } from './branch-span.js';

/** Serves a participant, one stream for each coordinator, and starts it. Each stream begins with its actions. */
export async function serveParticipant(
  server: ServiceServer,
  participant: Participant,
  logger: Logger,
): Promise<void> {
  const endpoint = new StreamEndpoint<BranchRequest, BranchReply>(
    (request) => handleInSpan(participant, request),
    server,
  );
  const execute = unary<BranchRequest, BranchReply>(() => {
    throw new Problem('forbidden', 'Only the coordinator changes branches');
  });
  const exchange: ParticipantServer['exchange'] = (stream) => {
    endpoint.accept(stream);
    participant.noteCoordinatorConnected();
    endpoint.push(BranchReply.create({ actions: participant.actions }));
  };
  const checkPayload = unary(async (branch: WireBranch) => validatePayload(participant, branch, logger));
  const listErrors = unary(async ({ gid }: ListErrorsRequest) => ({ errors: participant.errors.list(gid) }));
  const implementation: ParticipantServer = { exchange, execute, checkPayload, listErrors };
  // A participant that has closed its streams must not take the silence of the coordinator for a timeout.
  const drain = (): void => {
    void participant.stop();
    endpoint.drain();
  };
  server.add(ParticipantService, implementation, { drain });
  await untilReachable(() => participant.start((reply) => endpoint.push(reply)), logger);
}

function validatePayload(participant: Participant, wire: WireBranch, logger: Logger): PayloadCheck {
  const { action = '', payload } = fromWire(wire) ?? {};
  if (!participant.has(action)) throw new Problem('unknown-action');
  try {
    const { error } = participant.handler(action).action.payload.safeParse(payload);
    return { errors: fieldErrorsOf(error?.issues ?? []) };
  } catch (error) {
    logger.error({ err: error, action }, 'the schema of an action has thrown an error');
    participant.errors.add(`${action}/validation`, { gid: '', action, phase: 'validation' }, error);
    throw error;
  }
}
