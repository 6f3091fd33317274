import { Controller, HttpCode, Param, Post, UseGuards } from '@nestjs/common';
import { z } from 'zod';
import { internalOrdersPrefix } from '#contract/gate.js';
import { AdminGuard } from '#service-kit/http/admin-guard.js';
import { Orders } from '../domain/orders.js';
import { ResumeOrders } from '../domain/resume-orders.js';

const deadlineMs = 2_000;

/** `tristate evolve` settles the half-done orders here, since the coordinator of the next stage does not know them. */
@Controller(internalOrdersPrefix)
@UseGuards(AdminGuard)
export class ResumeController {
  constructor(
    private readonly orders: Orders,
    private readonly resumeOrders: ResumeOrders,
  ) {}

  @Post(':id/resume')
  @HttpCode(200)
  async resume(@Param('id', { schema: z.guid() }) id: string): Promise<object> {
    const order = await this.orders.byId(id);
    if (order?.status === 'PENDING') await this.resumeOrders.resume(order, Date.now() + deadlineMs);
    return {};
  }
}
