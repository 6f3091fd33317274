import {
  BranchReply_Result as Result,
  ParticipantService,
  type BranchReply,
  type BranchRequest,
  type ParticipantServer,
} from '#generated/tristate/participant/v1/participant.js';
import { Problem } from '#contract/errors/problem.js';
import type { ServiceServer } from '#service-kit/calls/service-server.js';
import { withRequestFaults } from '#service-kit/disturbances/request-faults.js';
import { unary } from '#service-kit/grpc/unary-handler.js';
import { validMessage } from './branch-message.js';
import { executeBranch, type BranchesParts } from './single-branches.js';

/** Serves the branches of a participant one by one, in stages without a coordinator. */
export function serveSingleBranches(server: ServiceServer, parts: BranchesParts): void {
  const implementation: Pick<ParticipantServer, 'execute'> = {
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
