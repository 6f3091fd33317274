import {
  BranchReply,
  BranchReply_Result as Result,
  ParticipantService,
  type BranchRequest,
  type ParticipantServer,
} from '#generated/tristate/participant/v1/participant.js';
import { Problem } from '#contract/errors/problem.js';
import type { Database } from '#database/postgres/database.js';
import { untilReachable } from '#database/postgres/wait-for-start.js';
import type { ServiceServer } from '#service-kit/calls/service-server.js';
import { withRequestFaults } from '#service-kit/disturbances/request-faults.js';
import { StreamEndpoint } from '#service-kit/grpc/stream-endpoint.js';
import { unary } from '#service-kit/grpc/unary-handler.js';
import type { Logger } from '#service-kit/logging/logger.js';
import type { Trace } from '#service-kit/trace/trace.js';
import { validMessage } from './branch-message.js';
import type { Participant } from './participant.js';
import { executeBranch } from './single-branches.js';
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
  const implementation: ParticipantServer = { exchange, execute };
  // A participant that has closed its streams must not take the silence of the coordinator for a timeout.
  const drain = (): void => {
    void participant.stop();
    endpoint.drain();
  };
  server.add(ParticipantService, implementation, { drain });
  await untilReachable(() => participant.start((reply) => endpoint.push(reply)), logger);
}

interface BranchesParts {
  readonly database: Database;
  readonly participant: Participant;
  readonly trace: Trace;
}

/** Serves the branches of a participant one by one, in stages without a coordinator. */
export function serveSingleBranches(server: ServiceServer, parts: BranchesParts): void {
  const implementation: Omit<ParticipantServer, 'exchange'> = {
    execute: unary<BranchRequest, BranchReply>(
      withRequestFaults(async (request) => {
        const { gid, branch, code, sender, sentAtUs } = request;
        const { phase, action } = validMessage({ ...request, term: 1 }) ?? {};
        if ((phase !== 'apply' && phase !== 'cancel') || action === undefined)
          throw new Problem('validation-failed', 'This is no branch without a coordinator');
        const asked = { key: { gid, branch }, phase, ...action, code, sender, sentAtUs };
        const { answer, ...reply } = await executeBranch(parts, asked);
        const isDone = answer.outcome === 'done';
        const result = isDone ? Result.DONE : Result.REFUSED;
        const said = { result, code: isDone ? '' : answer.code, actions: [] };
        return { gid, branch, phase: request.phase, ...said, ...reply };
      }),
    ),
  };
  server.add(ParticipantService, implementation);
}
