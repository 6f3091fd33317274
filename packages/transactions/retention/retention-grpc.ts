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
import type { WorkingRecords } from './working-records.js';

const deadlineMs = 10_000;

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

/** The working records of another service. Any instance can respond, also a coordinator in standby. */
export function remoteRecords(service: ServiceName, clients: ServiceClients): WorkingRecords {
  const ask = async <Request, Reply>(
    method: UnaryMethod<Request, Reply>,
    request: Request,
  ): Promise<Reply> => {
    const result = await clients.ask(service, method, request, Date.now() + deadlineMs, { idempotent: true });
    if (result.outcome === 'success') return result.reply;
    throw new Problem('upstream-unavailable', `${method.path} at ${service} ended with a ${result.outcome}`);
  };
  return {
    closeGids: (request) => ask(RetentionService.closeGids, request),
    readProgress: (request) => ask(RetentionService.readProgress, request),
    listUnsettled: (request) => ask(RetentionService.listUnsettled, request),
    retire: (request) => ask(RetentionService.retire, request),
  };
}
