import type { z } from 'zod';
import type { ReadPageReply, ReadPageRequest, SummarizeReply } from '#generated/tristate/audit/v1/audit.js';
import type { ServiceName } from '#contract/service-names.js';
import { Problem } from '#contract/errors/problem.js';
import type { RestClients, RestResult } from '#service-kit/rest/rest-client.js';
import { progressSchema, retiredSchema, unsettledSchema } from '../retention/retention-resource.js';
import { recordsDeadlineMs, type WorkingRecords } from '../retention/working-records.js';
import type { AuditSource } from './audit.js';
import { pageSchema, summarySchema } from './books-resource.js';
import { booksPrefix } from '#contract/internal-paths.js';

/** The books of another service, over REST. */
export class RestAuditSource implements AuditSource {
  readonly records: WorkingRecords = {
    readProgress: (request) => this.post('progress', request, progressSchema),
    listUnsettled: (request) => this.post('unsettled', request, unsettledSchema),
    retire: (request) => this.post('retire', request, retiredSchema),
  };

  constructor(
    private readonly service: ServiceName,
    private readonly clients: RestClients,
  ) {}

  async summarize(): Promise<SummarizeReply> {
    const call = { ...this.common('books'), method: 'GET', path: this.path, reply: summarySchema } as const;
    return this.expect(await this.clients.call(call));
  }

  readPage(request: ReadPageRequest): Promise<ReadPageReply> {
    return this.post('page', request, pageSchema);
  }

  private async post<Reply>(name: string, body: object, reply: z.ZodType<Reply>): Promise<Reply> {
    const path = `${this.path}/${name}`;
    return this.expect(await this.clients.call({ ...this.common(name), method: 'POST', path, body, reply }));
  }

  private get path(): string {
    return `${booksPrefix}/${this.service}`;
  }

  private common(name: string): { name: string; service: ServiceName; key: string; deadlineAtMs: number } {
    return { name, service: this.service, key: '', deadlineAtMs: Date.now() + recordsDeadlineMs };
  }

  private expect<Reply>(result: RestResult<Reply>): Reply {
    if (result.outcome === 'success') return result.reply;
    throw new Problem('upstream-unavailable', `The records of ${this.service} are unavailable`);
  }
}
