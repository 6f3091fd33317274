import { Injectable, Optional } from '@nestjs/common';
import { addedBranchesOf } from '#contract/declarations.js';
import { PriceSource } from '#contract/inventory/price-source.js';
import { ContextDatabases } from '#database/contexts/context-databases.js';
import type { Database } from '#database/postgres/database.js';
import { ServiceClients } from '#service-kit/calls/service-clients.js';
import { InstanceConfig } from '#service-kit/config/instance-config.js';
import { TransportConfig } from '#service-kit/config/transport-config.js';
import { Health } from '#service-kit/health/health.js';
import { Logger } from '#service-kit/logging/logger.js';
import { RestClients } from '#service-kit/rest/rest-client.js';
import { Trace } from '#service-kit/trace/trace.js';
import { CoordinatorClient } from '#transactions/client/coordinator-client.js';
import { Participant } from '#transactions/participant/participant.js';
import { CoordinatedExecution } from './adapters/stage-10/coordinated-execution.js';
import { LocalBranchCalls } from './adapters/stages-8-and-9/local-branch-calls.js';
import { LocalExecution } from './adapters/stages-1-to-7/local-execution.js';
import { RemoteBranchCalls } from './adapters/stage-9/remote-branch-calls.js';
import { RemotePrices } from './adapters/stage-10/remote-prices.js';
import { RestPrices } from './adapters/stage-9/rest-prices.js';
import { sendByCall, sendByRest } from './adapters/stage-9/send-branch.js';
import { BestEffortExecution } from './domain/best-effort-execution.js';
import type { OrderExecution } from './domain/order-execution.js';
import { OrderTrace } from './domain/order-trace.js';
import type { Orders } from './domain/orders.js';

/** Chooses the adapters of the stage. Only this class decides whether other services are called in this process. */
@Injectable()
export class OrderAdapters {
  constructor(
    private readonly config: TransportConfig,
    private readonly instance: InstanceConfig,
    health: Health,
    private readonly databases: ContextDatabases,
    private readonly participant: Participant,
    private readonly clients: ServiceClients,
    private readonly rest: RestClients,
    private readonly trace: Trace,
    private readonly logger: Logger,
    @Optional() private readonly coordinator?: CoordinatorClient,
    @Optional() private readonly localPrices?: PriceSource,
  ) {
    if (config.transport === 'rest') health.onWarmUp(() => rest.warmUp([...config.peers.keys()]));
  }

  /**
   * Uses the coordinator if there is one; otherwise one transaction in a single database, or a sequence of
   * transactions in several.
   */
  newExecution(orders: Orders): OrderExecution {
    const { databases, participant, coordinator, trace, logger } = this;
    const { transport } = this.config;
    if (coordinator !== undefined)
      return new CoordinatedExecution(
        onlyShard(databases),
        coordinator,
        undefined,
        addedBranchesOf(this.instance.services),
      );
    const orderTrace = new OrderTrace(trace);
    if (transport === 'in-process' && databases.all.length === 1)
      return new LocalExecution(onlyShard(databases), participant, orderTrace);
    const local = new LocalBranchCalls(databases, participant, orderTrace, logger);
    const send = transport === 'rest' ? sendByRest(this.rest) : sendByCall(this.clients);
    const calls = transport === 'in-process' ? local : new RemoteBranchCalls(send, local, trace);
    return new BestEffortExecution(orders, calls, orderTrace, logger);
  }

  newPriceSource(): PriceSource {
    const { transport } = this.config;
    if (transport === 'rest') return new RestPrices(this.rest);
    if (transport !== 'in-process') return new RemotePrices(this.clients);
    if (this.localPrices === undefined) throw new Error('This process has no inventory inside');
    return this.localPrices;
  }
}

/** Local transactions and the coordinator's branch need all orders in one database. */
function onlyShard({ orders: [shard, ...others] }: ContextDatabases): Database {
  if (shard !== undefined && others.length === 0) return shard.database;
  throw new Error(
    'TRISTATE_DATABASE_CONTEXTS has several databases of orders: a coordinator needs one, so set postgres.orderShards to 1',
  );
}
