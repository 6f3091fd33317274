import { Body, Controller, Get, HttpCode, Inject, Param, Post, UseGuards } from '@nestjs/common';
import type { z } from 'zod';
import { Problem } from '#contract/errors/problem.js';
import { ServiceClients } from '#service-kit/calls/service-clients.js';
import { AdminGuard } from '#service-kit/http/admin-guard.js';
import { ProcessControl } from '../process-control.js';
import { BOOKS } from './control.controller.js';
import type { Books } from '../domain/check-invariants.js';
import { stableBooks } from '../adapters/stable-books.js';
import { RepairTransaction } from '../domain/repair-transaction.js';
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
    private readonly clients: ServiceClients,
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
    const repaired = await this.repairOf(gid).run(false);
    this.control.audit.add('admin', 'transaction-repaired', { gid, ...repaired });
    return { gid, ...repaired };
  }

  /** The dry run has its own method, because an earlier release would ignore a parameter of the POST, and repair. */
  @Get('transactions/:gid/repair')
  async rehearse(@Param('gid', { schema: gidSchema }) gid: string): Promise<object> {
    return { gid, ...(await this.repairOf(gid).run(true)) };
  }

  private repairOf(gid: string): RepairTransaction {
    const { coordinators } = this.control;
    if (!coordinators.exist)
      throw new Problem(
        'repair-refused',
        'A repair needs the coordinator. Evolve to stage 10, and repair there.',
      );
    return new RepairTransaction(stableBooks(this.books(), this.clients), coordinators, gid);
  }
}
