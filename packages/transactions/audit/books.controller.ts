import { Body, Controller, Get, HttpCode, Param, Post, UseGuards } from '@nestjs/common';
import type { ReadPageReply, ReadPageRequest, SummarizeReply } from '#generated/tristate/audit/v1/audit.js';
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
import { Audit, type AuditSource } from './audit.js';
import { pageRequestSchema, serviceSchema } from './books-resource.js';
import { booksPrefix } from '#contract/internal-paths.js';

/** Serves the books to the process that checks the invariants, in stages with REST. */
@Controller(booksPrefix)
@UseGuards(ServiceGuard)
export class BooksController {
  constructor(private readonly audit: Audit) {}

  @Get(':service')
  summarize(@Param('service', { schema: serviceSchema }) service: string): Promise<SummarizeReply> {
    return this.sourceOf(service).summarize();
  }

  @Post(':service/page')
  @HttpCode(200)
  readPage(
    @Param('service', { schema: serviceSchema }) service: string,
    @Body({ schema: pageRequestSchema }) request: ReadPageRequest,
  ): Promise<ReadPageReply> {
    return this.sourceOf(service).readPage(request);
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

  private sourceOf(service: string): AuditSource {
    const source = this.audit.sources().get(service);
    if (source === undefined) throw new Problem('not-found', `This process has no records of ${service}`);
    return source;
  }
}
