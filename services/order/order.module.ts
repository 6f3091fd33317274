import {
  Inject,
  Module,
  type BeforeApplicationShutdown,
  type DynamicModule,
  type OnApplicationBootstrap,
  type OnModuleInit,
} from '@nestjs/common';
import { Audit } from '#transactions/audit/audit.js';
import { LOCAL_PRICES, type PriceSource } from '#contract/inventory/price-source.js';
import { addedBranchesOf } from '#contract/declarations.js';
import type { ProcessConfig } from '#service-kit/config/process-config.js';
import { ContextDatabases, requireDatabases } from '#database/contexts/context-databases.js';
import type { ServiceClients } from '#service-kit/calls/service-clients.js';
import { DocsModule } from '#service-kit/http/docs.module.js';
import type { Logger } from '#service-kit/logging/logger.js';
import { Participant } from '#transactions/participant/participant.js';
import type { Database } from '#database/postgres/database.js';
import type { ServiceDefinition } from '#service-kit/process/run-process.js';
import { participantMigrations } from '#transactions/participant-migrations.js';
import { participation } from '#transactions/participation.js';
import { LOGGER, SERVICE_CLIENTS } from '#service-kit/config/tokens.js';
import { RestClients } from '#service-kit/rest/rest-client.js';
import { CoordinatorClient, coordinatorClientProvider } from '#transactions/client/coordinator-client.js';
import { ResumeLoop } from '#transactions/client/resume-loop.js';
import { Trace } from '#service-kit/trace/trace.js';
import { orderPaths } from '#contract/order/openapi.js';
import { ORDERS, OrdersController } from './api/orders.controller.js';
import { BestEffortExecution } from './domain/best-effort-execution.js';
import type { OrderExecution } from './domain/order-execution.js';
import type { Order, Orders } from './domain/orders.js';
import { OrderTrace } from './domain/order-trace.js';
import { PlaceOrder } from './domain/place-order.js';
import { PriceList } from './domain/price-list.js';
import { ResumeOrders } from './domain/resume-orders.js';
import { OrderAudit } from './adapters/audit.js';
import { confirmOrder } from './adapters/confirm-order.js';
import { CoordinatedExecution } from './adapters/coordinated-execution.js';
import { LocalBranchCalls } from './adapters/local-branch-calls.js';
import { LocalExecution } from './adapters/local-execution.js';
import { RemoteBranchCalls } from './adapters/remote-branch-calls.js';
import { RemotePrices } from './adapters/remote-prices.js';
import { RestPrices } from './adapters/rest-prices.js';
import { sendByCall, sendByRest } from './adapters/send-branch.js';
import { openOrders } from './adapters/sharded-orders.js';

const ORDER_EXECUTION = Symbol('ORDER_EXECUTION');

/** Orders. Only this module decides whether other services are called in this process or remotely. */
@Module({})
export class OrderModule implements OnModuleInit, OnApplicationBootstrap, BeforeApplicationShutdown {
  static readonly openApi = orderPaths;

  constructor(
    @Inject(ContextDatabases) private readonly databases: ContextDatabases | undefined,
    @Inject(Participant) private readonly participant: Participant,
    @Inject(Audit) private readonly audit: Audit,
    @Inject(ResumeLoop) private readonly resumeOrders: ResumeLoop<Order>,
  ) {}

  static register(config: ProcessConfig): DynamicModule {
    return {
      module: OrderModule,
      imports: [DocsModule],
      controllers: [OrdersController],
      providers: [
        {
          provide: ORDERS,
          inject: [ContextDatabases],
          useFactory: (databases: ContextDatabases | undefined) =>
            openOrders(requireDatabases(databases).orders),
        },
        coordinatorClientProvider,
        {
          provide: ORDER_EXECUTION,
          inject: [
            ContextDatabases,
            ORDERS,
            Participant,
            CoordinatorClient,
            SERVICE_CLIENTS,
            RestClients,
            Trace,
            LOGGER,
          ],
          useFactory: (...parts: ExecutionParts) => newExecution(config, parts),
        },
        {
          provide: PriceList,
          inject: [{ token: LOCAL_PRICES, optional: true }, SERVICE_CLIENTS, RestClients],
          useFactory: (local: PriceSource | undefined, clients: ServiceClients, rest: RestClients) =>
            new PriceList(newPrices(config, { local, clients, rest })),
        },
        {
          provide: PlaceOrder,
          inject: [ORDERS, PriceList, ORDER_EXECUTION],
          useFactory: (orders: Orders, prices: PriceList, execution: OrderExecution) =>
            new PlaceOrder(orders, prices, execution),
        },
        {
          provide: ResumeLoop,
          inject: [ORDERS, PriceList, ORDER_EXECUTION, LOGGER],
          useFactory: (orders: Orders, prices: PriceList, execution: OrderExecution, logger: Logger) =>
            new ResumeLoop(new ResumeOrders(orders, prices, execution, logger), logger),
        },
      ],
    };
  }

  onModuleInit(): void {
    this.participant.register(confirmOrder);
    const books = new OrderAudit(...requireDatabases(this.databases).orders.map(({ database }) => database));
    this.audit.register('order', books);
  }

  onApplicationBootstrap(): void {
    this.resumeOrders.start();
  }

  beforeApplicationShutdown(): void {
    this.resumeOrders.stop();
  }
}

type ExecutionParts = [
  databases: ContextDatabases,
  orders: Orders,
  participant: Participant,
  coordinator: CoordinatorClient | undefined,
  clients: ServiceClients,
  rest: RestClients,
  trace: Trace,
  logger: Logger,
];

/**
 * Uses the coordinator if there is one; otherwise one transaction in a single database, or a sequence of
 * transactions in several.
 */
function newExecution(
  { transport, contexts, services }: ProcessConfig,
  [databases, orders, participant, coordinator, clients, rest, trace, logger]: ExecutionParts,
): OrderExecution {
  if (coordinator !== undefined)
    return new CoordinatedExecution(onlyShard(databases), coordinator, undefined, addedBranchesOf(services));
  const orderTrace = new OrderTrace(trace);
  if (transport === 'in-process' && contexts === undefined)
    return new LocalExecution(onlyShard(databases), participant, orderTrace);
  const local = new LocalBranchCalls(databases, participant, orderTrace, logger);
  const send = transport === 'rest' ? sendByRest(rest) : sendByCall(clients);
  const calls = transport === 'in-process' ? local : new RemoteBranchCalls(send, local, trace);
  return new BestEffortExecution(orders, calls, orderTrace, logger);
}

/** Local transactions and the coordinator's branch need all orders in one database. */
function onlyShard({ orders: [shard, ...others] }: ContextDatabases): Database {
  if (shard !== undefined && others.length === 0) return shard.database;
  throw new Error(
    'TRISTATE_DATABASE_CONTEXTS has several databases of orders: a coordinator needs one, so set postgres.orderShards to 1',
  );
}

interface PriceSources {
  readonly local: PriceSource | undefined;
  readonly clients: ServiceClients;
  readonly rest: RestClients;
}

function newPrices({ transport }: ProcessConfig, { local, clients, rest }: PriceSources): PriceSource {
  switch (transport) {
    case 'in-process':
      if (local === undefined) throw new Error('This process has no inventory inside');
      return local;
    case 'rest':
      return new RestPrices(rest);
    case 'grpc':
    case 'rpc':
      return new RemotePrices(clients);
  }
}

export const orderService: ServiceDefinition = {
  name: 'order',
  migrations: participantMigrations('orders', 'services/order/adapters/migrations'),
  extension: participation,
  modules: (config) => [OrderModule.register(config)],
};
