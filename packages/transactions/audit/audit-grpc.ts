import {
  AuditService,
  type AuditServer,
  type Book,
  type ListEntriesReply,
  type ListEntriesRequest,
  type ReadPageReply,
  type ReadPageRequest,
  type SummarizeReply,
  type SummarizeRequest,
} from '#generated/tristate/audit/v1/audit.js';
import type { ServiceName } from '#contract/service-names.js';
import { Problem } from '#contract/errors/problem.js';
import type { UnaryMethod } from '#rpc/method.js';
import { unary } from '#service-kit/grpc/unary-handler.js';
import type { ServiceClients } from '#service-kit/calls/service-clients.js';
import type { ServiceServer } from '#service-kit/calls/service-server.js';
import { remoteRecords, serveRetention } from '../retention/retention-grpc.js';
import type { WorkingRecords } from '../retention/working-records.js';
import type { AuditSource } from './audit.js';

/** Serves the books of this process to the other services. */
export function serveAudit(server: ServiceServer, source: AuditSource): void {
  const implementation: AuditServer = {
    summarize: unary<SummarizeRequest, SummarizeReply>((request) => source.summarize(request)),
    readPage: unary<ReadPageRequest, ReadPageReply>((request) => source.readPage(request)),
    listEntries: unary<ListEntriesRequest, ListEntriesReply>(({ book, prefixes }) =>
      source.listEntries(book, prefixes),
    ),
  };
  server.add(AuditService, implementation);
  serveRetention(server, source.records);
}

/** Longer than that of other calls, since a large book takes longer to sum up. */
const deadlineMs = 10_000;

const reads = { idempotent: true };

/** The books of another service. */
export class RemoteAuditSource implements AuditSource {
  readonly records: WorkingRecords;

  constructor(
    private readonly service: ServiceName,
    private readonly clients: ServiceClients,
  ) {
    this.records = remoteRecords(service, clients);
  }

  summarize(request: SummarizeRequest = { withoutBuckets: false }): Promise<SummarizeReply> {
    return this.ask(AuditService.summarize, request);
  }

  readPage(request: ReadPageRequest): Promise<ReadPageReply> {
    return this.ask(AuditService.readPage, request);
  }

  listEntries(book: Book, prefixes: readonly string[]): Promise<ListEntriesReply> {
    return this.ask(AuditService.listEntries, { book, prefixes: [...prefixes] });
  }

  private async ask<Request, Reply>(method: UnaryMethod<Request, Reply>, request: Request): Promise<Reply> {
    const result = await this.clients.ask(this.service, method, request, Date.now() + deadlineMs, reads);
    if (result.outcome === 'success') return result.reply;
    throw new Problem('upstream-unavailable', `The records of ${this.service} are unavailable`);
  }
}
