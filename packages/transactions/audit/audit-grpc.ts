import {
  AuditService,
  type AuditServer,
  type ReadIntentReply,
  type ReadIntentRequest,
  type ReadPageReply,
  type ReadPageRequest,
  type RehearseRepairReply,
  type RehearseRepairRequest,
  type RehearseSequenceReply,
  type RehearseSequenceRequest,
  type SummarizeReply,
  type SummarizeRequest,
} from '#generated/tristate/audit/v1/audit.js';
import { Problem } from '#contract/errors/problem.js';
import type { ServiceName } from '#contract/service-names.js';
import { unary } from '#service-kit/grpc/unary-handler.js';
import type { ServiceClients } from '#service-kit/calls/service-clients.js';
import type { ServiceServer } from '#service-kit/calls/service-server.js';
import { askerOf, remoteRecords, serveRetention, type AskRecords } from '../retention/retention-grpc.js';
import type { WorkingRecords } from '../retention/working-records.js';
import type { AuditSource } from './audit.js';

const notFound = (): Promise<never> => Promise.reject(new Problem('not-found'));

/** Serves the books of this process to the other services. */
export function serveAudit(
  server: ServiceServer,
  source: AuditSource,
  rehearseRepair: Required<AuditSource>['rehearseRepair'] = notFound,
  rehearseSequence: Required<AuditSource>['rehearseSequence'] = notFound,
): void {
  const implementation: AuditServer = {
    summarize: unary<SummarizeRequest, SummarizeReply>((request) => source.summarize(request)),
    readPage: unary<ReadPageRequest, ReadPageReply>((request) => source.readPage(request)),
    readIntent: unary<ReadIntentRequest, ReadIntentReply>(
      async ({ gid }) => (await source.readIntent?.(gid)) ?? { isMismatched: false },
    ),
    rehearseRepair: unary(rehearseRepair),
    rehearseSequence: unary(rehearseSequence),
  };
  server.add(AuditService, implementation);
  serveRetention(server, source.records);
}

/** The books of another service. */
export class RemoteAuditSource implements AuditSource {
  readonly records: WorkingRecords;

  constructor(
    service: ServiceName,
    clients: ServiceClients,
    private readonly ask: AskRecords = askerOf(service, clients),
  ) {
    this.records = remoteRecords(service, clients, ask);
  }

  summarize(request?: SummarizeRequest): Promise<SummarizeReply> {
    return this.ask(AuditService.summarize, request ?? {});
  }

  readIntent(gid: string): Promise<ReadIntentReply> {
    return this.ask(AuditService.readIntent, { gid });
  }

  rehearseRepair(request: RehearseRepairRequest): Promise<RehearseRepairReply> {
    return this.ask(AuditService.rehearseRepair, request);
  }

  rehearseSequence(request: RehearseSequenceRequest): Promise<RehearseSequenceReply> {
    return this.ask(AuditService.rehearseSequence, request);
  }

  readPage(request: ReadPageRequest): Promise<ReadPageReply> {
    return this.ask(AuditService.readPage, request);
  }
}
