import { Controller, Get, Param, UseGuards } from '@nestjs/common';
import { z } from 'zod';
import { CurrentUser, Problem, UserGuard, type Principal } from 'tristate-shop/service';
import { Shipments } from '../adapters/shipments.js';
import type { Shipment } from '../domain/shipment.js';

@Controller('api/shipments')
@UseGuards(UserGuard)
export class ShipmentsController {
  constructor(private readonly shipments: Shipments) {}

  @Get(':orderId')
  async show(
    @Param('orderId', { schema: z.guid() }) orderId: string,
    @CurrentUser() user: Principal,
  ): Promise<Shipment> {
    const shipment = await this.shipments.ofOrder(orderId);
    if (shipment?.accountId !== user.accountId)
      throw new Problem('not-found', 'You have no shipment for this order');
    return shipment;
  }
}
