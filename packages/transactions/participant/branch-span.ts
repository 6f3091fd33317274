import {
  BranchReply_Result as Result,
  Phase,
  type BranchReply,
  type BranchRequest,
} from '#generated/tristate/participant/v1/participant.js';
import { runInSpan, tracer } from '#service-kit/spans/tracer.js';
import { fromWire } from '../branches/formats.js';
import type { Participant } from './participant.js';

/** Handles a coordinator's message, in a span if it is traced. Without a reply, its outcome is unknown. */
export function handleInSpan(
  participant: Participant,
  request: BranchRequest,
): Promise<readonly BranchReply[]> {
  if (tracer === undefined || request.traceparent === undefined) return participant.handle(request);
  const phase = (Phase[request.phase] ?? 'unknown').toLowerCase().replaceAll('_', '-');
  const action = fromWire(request.action)?.action ?? 'none';
  const attributes = { 'branch.phase': phase, 'branch.action': action };
  const span = tracer.start(
    { name: `${phase} ${action}`, kind: 'server', attributes },
    request.correlationId,
    request,
  );
  return runInSpan(
    span,
    () => participant.handle(request),
    ([reply]) => {
      if (reply === undefined) return ['timeout', { 'branch.result': 'none' }];
      return reply.result === Result.DONE
        ? ['success', { 'branch.result': 'done' }]
        : ['failure', { 'branch.result': reply.code }];
    },
  );
}
