import {
  RetentionService,
  type CloseGidsRequest,
  type ListUnsettledRequest,
  type ReadProgressRequest,
  type RetentionServer,
  type RetireRequest,
} from '#generated/tristate/retention/v1/retention.js';
import { Problem } from '#contract/errors/problem.js';
import type { ServiceName } from '#contract/service-names.js';
import type { UnaryMethod } from '#rpc/method.js';
import type { ServiceClients } from '#service-kit/calls/service-clients.js';
import type { ServiceServer } from '#service-kit/calls/service-server.js';
import { unary } from '#service-kit/grpc/unary-handler.js';
import { recordsDeadlineMs, type WorkingRecords } from './working-records.js';

export function serveRetention(server: ServiceServer, records: WorkingRecords): void {
  const implementation: RetentionServer = {
    closeGids: unary(
      (request: CloseGidsRequest) =>
        records.closeGids?.(request) ??
        Promise.reject(new Problem('not-found', 'This service begins no transactions')),
    ),
    readProgress: unary((request: ReadProgressRequest) => records.readProgress(request)),
    listUnsettled: unary((request: ListUnsettledRequest) => records.listUnsettled(request)),
    retire: unary((request: RetireRequest) => records.retire(request)),
  };
  server.add(RetentionService, implementation);
}

export type AskRecords = <Request, Reply>(
  method: UnaryMethod<Request, Reply>,
  request: Request,
) => Promise<Reply>;

/** Makes calls about the books or working records of a service. All of them can be repeated. */
export function askerOf(service: ServiceName, clients: ServiceClients): AskRecords {
  return async (method, request) => {
    const deadlineAtMs = Date.now() + recordsDeadlineMs;
    const result = await clients.ask(service, method, request, deadlineAtMs, { idempotent: true });
    if (result.outcome === 'success') return result.reply;
    throw new Problem('upstream-unavailable', `The records of ${service} are unavailable`);
  };
}

/** The working records of another service. Any instance can respond, also a coordinator in standby. */
export function remoteRecords(
  service: ServiceName,
  clients: ServiceClients,
  ask = askerOf(service, clients),
): WorkingRecords {
  return {
    closeGids: (request) => ask(RetentionService.closeGids, request),
    readProgress: (request) => ask(RetentionService.readProgress, request),
    listUnsettled: (request) => ask(RetentionService.listUnsettled, request),
    retire: (request) => ask(RetentionService.retire, request),
  };
}
