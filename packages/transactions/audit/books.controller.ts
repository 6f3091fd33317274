import { Body, Controller, Get, HttpCode, Param, Post, Query, UseGuards } from '@nestjs/common';
import type {
  ListEntriesReply,
  ReadPageReply,
  ReadPageRequest,
  SummarizeReply,
  SummarizeRequest,
} from '#generated/tristate/audit/v1/audit.js';
import type {
  ListUnsettledReply,
  ListUnsettledRequest,
  ReadProgressReply,
  ReadProgressRequest,
  RetireReply,
  RetireRequest,
} from '#generated/tristate/retention/v1/retention.js';
import { Problem } from '#contract/errors/problem.js';
import { ServiceGuard } from '#service-kit/http/service-guard.js';
import {
  progressRequestSchema,
  retireRequestSchema,
  unsettledRequestSchema,
} from '../retention/retention-resource.js';
import { Audit, type OwnBooks } from './audit.js';
import {
  entriesRequestSchema,
  pageRequestSchema,
  serviceSchema,
  summaryRequestSchema,
  type EntriesRequest,
} from './books-resource.js';
import { booksPrefix } from '#contract/internal-paths.js';

/** Serves the books to the process that checks the invariants, in stages with REST. */
@Controller(booksPrefix)
@UseGuards(ServiceGuard)
export class BooksController {
  constructor(private readonly audit: Audit) {}

  @Get(':service')
  summarize(
    @Param('service', { schema: serviceSchema }) service: string,
    @Query({ schema: summaryRequestSchema }) request: SummarizeRequest,
  ): Promise<SummarizeReply> {
    return this.sourceOf(service).summarize(request);
  }

  @Post(':service/page')
  @HttpCode(200)
  readPage(
    @Param('service', { schema: serviceSchema }) service: string,
    @Body({ schema: pageRequestSchema }) request: ReadPageRequest,
  ): Promise<ReadPageReply> {
    return this.sourceOf(service).readPage(request);
  }

  /** POST for a read, since the parameters are too long for a query string. */
  @Post(':service/entries')
  @HttpCode(200)
  list(
    @Param('service', { schema: serviceSchema }) service: string,
    @Body({ schema: entriesRequestSchema }) { book, prefixes }: EntriesRequest,
  ): Promise<ListEntriesReply> {
    return this.sourceOf(service).listEntries(book, prefixes);
  }

  @Post(':service/progress')
  @HttpCode(200)
  readProgress(
    @Param('service', { schema: serviceSchema }) service: string,
    @Body({ schema: progressRequestSchema }) request: ReadProgressRequest,
  ): Promise<ReadProgressReply> {
    return this.sourceOf(service).records.readProgress(request);
  }

  @Post(':service/unsettled')
  @HttpCode(200)
  listUnsettled(
    @Param('service', { schema: serviceSchema }) service: string,
    @Body({ schema: unsettledRequestSchema }) request: ListUnsettledRequest,
  ): Promise<ListUnsettledReply> {
    return this.sourceOf(service).records.listUnsettled(request);
  }

  @Post(':service/retire')
  @HttpCode(200)
  retire(
    @Param('service', { schema: serviceSchema }) service: string,
    @Body({ schema: retireRequestSchema }) request: RetireRequest,
  ): Promise<RetireReply> {
    return this.sourceOf(service).records.retire(request);
  }

  private sourceOf(service: string): OwnBooks {
    const source = this.audit.sources().get(service);
    if (source === undefined) throw new Problem('not-found', `This process has no records of ${service}`);
    return source;
  }
}
