import { Body, Controller, Get, HttpCode, Inject, Param, Post, Query, UseGuards } from '@nestjs/common';
import type { z } from 'zod';
import { Problem } from '#contract/errors/problem.js';
import { ServiceClients } from '#service-kit/calls/service-clients.js';
import { AdminGuard } from '#service-kit/http/admin-guard.js';
import { Semaphore } from '#service-kit/overload/semaphore.js';
import { ProcessControl } from '../process-control.js';
import { BOOKS } from './control.controller.js';
import type { Books } from '../domain/check-invariants.js';
import { readFailingBranches } from '../adapters/failing-branches.js';
import { stableBooks } from '../adapters/stable-books.js';
import { predictRepairs } from '../domain/predict-repairs.js';
import { sourcesOf } from '../domain/repair-evidence.js';
import { RepairTransaction } from '../domain/repair-transaction.js';
import { inCausalOrder } from '../domain/transaction-events.js';
import { outcomeOf, protocolOf } from '../domain/transaction-view.js';
import { newRepairDryRunSchema, newTraceSchema } from '#contract/control/fault-schemas.js';
import { gidSchema } from '#contract/gid.js';

const maxWaitingRepairs = 100;
/** Time for one service to rehearse the longest sequence of repairs. */
const sequenceDeadlineMs = 60_000;

/** The events of a transaction from all processes, and its repair. */
@Controller('control')
@UseGuards(AdminGuard)
export class TransactionsController {
  /** Repairs run one at a time, so that no two plans count on the same money or stock. */
  private readonly turns = new Semaphore(1, maxWaitingRepairs);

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

  @Get('failing-branches')
  async failingBranches(@Query('gid', { schema: gidSchema.optional() }) gid?: string): Promise<object> {
    // Without a coordinator, no branch is retried.
    const services = this.control.coordinators.exist ? [...sourcesOf(this.books()).keys()] : [];
    return { branches: await readFailingBranches(this.clients, services, gid) };
  }

  @Post('transactions/:gid/repair')
  @HttpCode(200)
  async repair(
    @Param('gid', { schema: gidSchema }) gid: string,
    @Query('isRetry') isRetry?: string,
  ): Promise<object> {
    const repaired = await this.turns.use(() => this.repairOf(gid).run(false, isRetry === 'true'));
    this.control.audit.add('admin', 'transaction-repaired', { gid, ...repaired });
    return { gid, ...repaired };
  }

  /** The dry run of a repair. */
  @Get('transactions/:gid/repair')
  async rehearse(@Param('gid', { schema: gidSchema }) gid: string): Promise<object> {
    return { gid, ...(await this.repairOf(gid).run(true)) };
  }

  @Post('repair-dry-runs')
  @HttpCode(200)
  async rehearseAll(
    @Body({ schema: newRepairDryRunSchema }) body: z.infer<typeof newRepairDryRunSchema>,
  ): Promise<object> {
    const books = stableBooks(this.books(), this.clients, sequenceDeadlineMs);
    return { repairs: await predictRepairs(books, this.requireCoordinators(), [...new Set(body.gids)]) };
  }

  private repairOf(gid: string): RepairTransaction {
    return new RepairTransaction(stableBooks(this.books(), this.clients), this.requireCoordinators(), gid);
  }

  private requireCoordinators(): ProcessControl['coordinators'] {
    if (this.control.coordinators.exist) return this.control.coordinators;
    throw new Problem(
      'repair-refused',
      'A repair needs the coordinator. Evolve to stage 10, and repair there.',
    );
  }
}
