import { Body, Controller, Delete, Get, HttpCode, Param, Post, UseGuards } from '@nestjs/common';
import type { z } from 'zod';
import { Problem } from '#contract/errors/problem.js';
import { AdminGuard } from '#service-kit/http/admin-guard.js';
import { ProcessControl } from '../process-control.js';
import type { AuditEntry } from '../domain/audit-log.js';
import { newFaultSchema } from '#contract/control/fault-schemas.js';

/** Injects faults into the running shop, for a limited time. */
@Controller('control/faults')
@UseGuards(AdminGuard)
export class FaultsController {
  constructor(private readonly control: ProcessControl) {}

  /** Responds when every connected process has applied the fault. */
  @Post()
  async add(@Body({ schema: newFaultSchema }) body: z.infer<typeof newFaultSchema>): Promise<object> {
    const added = this.control.faults.add(body);
    if (added.result === 'refused') throw new Problem(added.code, added.detail);
    const missing = await this.control.channels.applied();
    const unreached = added.fault.processes.filter((process) => missing.includes(process));
    return { ...added.fault, unreached };
  }

  @Get()
  list(): object {
    return { faults: this.control.faults.list(), ended: this.control.faults.listEnded() };
  }

  @Get('points')
  points(): object {
    return { points: this.control.faults.points() };
  }

  @Get('audit')
  auditLog(): { entries: readonly AuditEntry[] } {
    return { entries: this.control.audit.list() };
  }

  @Delete()
  async removeAll(): Promise<{ removed: number }> {
    const removed = this.control.faults.removeAll();
    await this.control.channels.applied();
    return { removed };
  }

  @Delete(':id')
  @HttpCode(204)
  async remove(@Param('id') id: string): Promise<void> {
    if (!this.control.faults.remove(id)) throw new Problem('unknown-fault');
    await this.control.channels.applied();
  }
}
