import {
  BranchReply_Result as Result,
  ParticipantService,
} from '#generated/tristate/participant/v1/participant.js';
import type { ServiceClients } from '#service-kit/calls/service-clients.js';
import { toTagged, toWire } from '#transactions/branches/formats.js';
import { wirePhase } from '#transactions/participant/branch-message.js';
import { branchPath, branchReplySchema } from '#transactions/participant/branch-resource.js';
import type { RestClients } from '#service-kit/rest/rest-client.js';
import type { SendBranch } from './remote-branch-calls.js';

/** A silent instance leaves half of the time for another one. */
const firstTryShare = 0.5;

/** Over gRPC or the RPC. */
export function sendByCall(clients: ServiceClients): SendBranch {
  return async ({ service, key, phase, action, code, sender, sentAtUs }, deadlineAtMs) => {
    const request = {
      ...key,
      phase: wirePhase[phase],
      action: toWire(action),
      attempt: 1,
      code,
      correlationId: '',
      term: 0,
      sender,
      sentAtUs,
    };
    // The fence of the participant makes a repeated call idempotent.
    const settings = { idempotent: true, key: key.gid, firstTryShare };
    const result = await clients.ask(service, ParticipantService.execute, request, deadlineAtMs, settings);
    if (result.outcome !== 'success') return { outcome: result.outcome };
    const { result: wire, code: refusal, ...reply } = result.reply;
    const answer =
      wire === Result.DONE
        ? ({ outcome: 'done' } as const)
        : ({ outcome: 'refused', code: refusal } as const);
    return {
      outcome: 'success',
      reply: { answer, sender: reply.sender, sentAtUs: reply.sentAtUs, position: reply.position },
    };
  };
}

export function sendByRest(clients: RestClients): SendBranch {
  return ({ service, key, phase, action, code, sender, sentAtUs }, deadlineAtMs) => {
    const change = phase === 'apply' ? { state: 'applied' } : { state: 'cancelled', code };
    return clients.call({
      name: action.action,
      service,
      method: 'PUT',
      path: branchPath(key),
      body: { ...change, action: toTagged(action), sender, sentAtUs },
      key: key.gid,
      deadlineAtMs,
      reply: branchReplySchema,
    });
  };
}
