import { Module, type OnModuleInit } from '@nestjs/common';
import { Audit } from '#transactions/audit/audit.js';
import { defineHandler } from '#transactions/participant/define-handler.js';
import { Participant } from '#transactions/participant/participant.js';
import { bookShipment } from './adapters/book-shipment.js';
import { oneShipmentForEachBranch, Shipments } from './adapters/shipments.js';
import { ShipmentsController } from './api/shipments.controller.js';

@Module({ controllers: [ShipmentsController], providers: [Shipments] })
export class ShippingModule implements OnModuleInit {
  constructor(
    private readonly participant: Participant,
    private readonly audit: Audit,
  ) {}

  onModuleInit(): void {
    this.participant.register(defineHandler(bookShipment));
    this.audit.addInvariant(oneShipmentForEachBranch);
  }
}
