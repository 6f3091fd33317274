import { Body, Controller, Get, HttpCode, Inject, Param, Post, UseGuards } from '@nestjs/common';
import type { z } from 'zod';
import { Problem } from '#contract/errors/problem.js';
import { AdminGuard } from '#service-kit/http/admin-guard.js';
import { ProcessControl } from '../process-control.js';
import { BOOKS } from './control.controller.js';
import type { Books } from '../domain/check-invariants.js';
import { findMismatch } from '../domain/find-mismatch.js';
import { inCausalOrder } from '../domain/transaction-events.js';
import { outcomeOf, protocolOf } from '../domain/transaction-view.js';
import { gidSchema, newTraceSchema } from '#contract/control/fault-schemas.js';

/** The events of a transaction, from all processes. */
@Controller('control')
@UseGuards(AdminGuard)
export class TransactionsController {
  constructor(
    private readonly control: ProcessControl,
    @Inject(BOOKS) private readonly books: () => Books,
  ) {}

  /** Events of this request are reported at once from now on. So they survive a crash of their processes. */
  @Post('traces')
  async trace(@Body({ schema: newTraceSchema }) body: z.infer<typeof newTraceSchema>): Promise<object> {
    const { correlationId, ttlMs } = body;
    if (this.control.traces.add(correlationId, ttlMs) === 'limit-reached') throw new Problem('limit-reached');
    return { correlationId, ttlMs, unreached: await this.control.channels.applied() };
  }

  @Get('transactions/:gid')
  async show(@Param('gid', { schema: gidSchema }) gid: string): Promise<object> {
    const { coordinators, events: told } = this.control;
    const [remembered, logged] = await Promise.all([this.control.readEvents(gid), coordinators.readLog(gid)]);
    const events = inCausalOrder([told.of(gid), remembered.events]);
    const records = logged?.records ?? [];
    if (events.length === 0 && records.length === 0) throw new Problem('unknown-transaction');
    const protocol = protocolOf(logged?.protocol, events);
    const outcome = outcomeOf(records, events);
    return {
      gid,
      ...(protocol !== undefined && { protocol }),
      ...(outcome !== undefined && { outcome }),
      events,
      log: records,
      missing: [...remembered.unreachable, ...(logged === undefined && coordinators.exist ? ['log'] : [])],
    };
  }

  @Post('transactions/:gid/repair')
  @HttpCode(200)
  async repair(@Param('gid', { schema: gidSchema }) gid: string): Promise<object> {
    const { coordinators } = this.control;
    const mismatch = coordinators.exist ? await findMismatch(this.books(), gid) : undefined;
    const repaired = await coordinators.repair(gid, mismatch);
    if (repaired.result === 'unknown-transaction' && mismatch !== undefined)
      throw new Problem(
        'unknown-transaction',
        'Neither the log nor the service that began the transaction has its branches',
      );
    if (repaired.result === 'unknown-transaction') throw new Problem('unknown-transaction');
    if (repaired.result === 'unavailable')
      throw new Problem('upstream-unavailable', 'No active coordinator responds: retry');
    this.control.audit.add('admin', 'transaction-repaired', { gid, ...repaired });
    return { gid, ...repaired };
  }
}
