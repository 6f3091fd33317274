import {
  Module,
  type BeforeApplicationShutdown,
  type OnApplicationBootstrap,
  type OnModuleInit,
} from '@nestjs/common';
import { Audit, Participant, participantMigrations } from 'tristate-shop/participant';
import { orderPaths } from '#contract/order/openapi.js';
import { ContextDatabases } from '#database/contexts/context-databases.js';
import { DocsModule } from '#service-kit/http/docs.module.js';
import { Logger } from '#service-kit/logging/logger.js';
import { CallsModule } from '#service-kit/modules/calls.module.js';
import { CustomerResultsModule } from '#service-kit/modules/customer-results.module.js';
import { RestClientsModule } from '#service-kit/modules/rest-clients.module.js';
import type { SchemaMigrations } from '#service-kit/process/schemas.js';
import { typedFactory } from '#service-kit/process/typed-factory.js';
import { ResumeLoop } from '#transactions/client/resume-loop.js';
import { OrderAudit } from './adapters/order-audit.js';
import { confirmOrder } from './adapters/confirm-order.js';
import { openOrders } from './adapters/sharded-orders.js';
import { OrdersController } from './api/orders.controller.js';
import { ResumeController } from './api/resume.controller.js';
import { OrderExecution } from './domain/order-execution.js';
import { Orders, type Order } from './domain/orders.js';
import { PlaceOrder } from './domain/place-order.js';
import { PriceList } from './domain/price-list.js';
import { ResumeOrders } from './domain/resume-orders.js';
import { OrderAdapters } from './order-adapters.js';

/** Places orders, and finishes those that stayed PENDING. */
@Module({
  imports: [CallsModule, CustomerResultsModule, DocsModule, RestClientsModule],
  controllers: [OrdersController, ResumeController],
  providers: [
    OrderAdapters,
    typedFactory({
      provide: Orders,
      inject: [ContextDatabases],
      useFactory: ({ orders }) => openOrders(orders),
    }),
    typedFactory({
      provide: OrderExecution,
      inject: [OrderAdapters, Orders],
      useFactory: (adapters, orders) => adapters.newExecution(orders),
    }),
    typedFactory({
      provide: PriceList,
      inject: [OrderAdapters],
      useFactory: (adapters) => new PriceList(adapters.newPriceSource()),
    }),
    typedFactory({
      provide: PlaceOrder,
      inject: [Orders, PriceList, OrderExecution],
      useFactory: (orders, prices, execution) => new PlaceOrder(orders, prices, execution),
    }),
    typedFactory({
      provide: ResumeOrders,
      inject: [Orders, PriceList, OrderExecution, Logger],
      useFactory: (orders, prices, execution, logger) => new ResumeOrders(orders, prices, execution, logger),
    }),
    typedFactory({
      provide: ResumeLoop,
      inject: [ResumeOrders, Logger],
      useFactory: (resumeOrders, logger) => new ResumeLoop(resumeOrders, logger),
    }),
  ],
})
export class OrderModule implements OnModuleInit, OnApplicationBootstrap, BeforeApplicationShutdown {
  static readonly openApi = orderPaths;

  constructor(
    private readonly databases: ContextDatabases,
    private readonly participant: Participant,
    private readonly audit: Audit,
    private readonly resumeOrders: ResumeLoop<Order>,
  ) {}

  onModuleInit(): void {
    this.participant.register(confirmOrder);
    this.audit.register('order', new OrderAudit(...this.databases.orders.map(({ database }) => database)));
  }

  onApplicationBootstrap(): void {
    this.resumeOrders.start();
  }

  beforeApplicationShutdown(): void {
    this.resumeOrders.stop();
  }
}

export const orderMigrations: readonly SchemaMigrations[] = participantMigrations(
  'orders',
  'services/order/adapters/migrations',
);

export { settleOrder } from './adapters/stages-8-and-9/settle-order.js';
