import { Inject, Module, type BeforeApplicationShutdown, type OnModuleInit } from '@nestjs/common';
import { policyOf, type LayoutPolicy } from '#database/layout-policy.js';
import type { ExecuteReply, ExecuteRequest } from '#generated/tristate/coordinator/v1/coordinator.js';
import { participantsOf } from '#contract/declarations.js';
import { InstanceConfig } from '#service-kit/config/instance-config.js';
import type { Failpoints } from '#service-kit/faults/failpoints.js';
import { ServiceClients } from '#service-kit/calls/service-clients.js';
import { ServiceServer } from '#service-kit/calls/service-server.js';
import type { StreamEndpoint } from '#service-kit/grpc/stream-endpoint.js';
import { runInScope } from '#service-kit/logging/correlation.js';
import { Logger } from '#service-kit/logging/logger.js';
import { Metrics } from '#service-kit/metrics/metrics.js';
import { ParticipantChannels } from './adapters/participant-channels.js';
import { firstTermOf } from '#transactions/participant/terms.js';
import { Database } from '#database/postgres/database.js';
import type { SchemaMigrations } from '#service-kit/process/schemas.js';
import { FAILPOINTS } from '#service-kit/config/tokens.js';
import { serveRetention } from '#transactions/retention/retention-grpc.js';
import { systemClock } from '#transactions/runtime/clock.js';
import { Trace } from '#service-kit/trace/trace.js';
import { serveCoordinator } from './api/coordinator.grpc.js';
import { CoordinatorConfig, readCoordinatorConfig } from './config.js';
import { ActiveCoordinator, type Term } from './domain/active-coordinator.js';
import { BranchPositions } from './domain/branch-positions.js';
import { Leadership } from './adapters/leadership.js';
import { logRecords } from './adapters/log-records.js';
import { GroupCommitLog, readLogOnDisk } from './adapters/transaction-log.js';
import { openTerm } from './open-term.js';
import { tracer } from '#service-kit/spans/tracer.js';
import { CallsModule } from '#service-kit/modules/calls.module.js';

/**
 * The coordinator of distributed transactions. A process is either active or a standby. Each time it becomes active, it
 * starts a new term, with a new log writer, a new runtime and new streams to the participants.
 */
@Module({
  imports: [CallsModule],
  providers: [{ provide: CoordinatorConfig, useFactory: readCoordinatorConfig }],
})
export class CoordinatorModule implements OnModuleInit, BeforeApplicationShutdown {
  private readonly coordinator: ActiveCoordinator;
  private readonly leadership: Leadership;
  private readonly policy: LayoutPolicy;
  private readonly positions: BranchPositions | undefined;
  private streams: StreamEndpoint<ExecuteRequest, ExecuteReply> | undefined;

  constructor(
    private readonly database: Database,
    private readonly config: CoordinatorConfig,
    private readonly instance: InstanceConfig,
    private readonly clients: ServiceClients,
    private readonly metrics: Metrics,
    @Inject(FAILPOINTS) private readonly failpoints: Failpoints,
    private readonly trace: Trace,
    private readonly logger: Logger,
    private readonly serviceServer: ServiceServer | undefined,
  ) {
    this.policy = policyOf(this.database);
    this.positions = this.policy.sharesPositions ? undefined : new BranchPositions();
    const door = { resume: () => this.streams?.resume(), suspend: () => this.streams?.suspend() };
    this.coordinator = new ActiveCoordinator((term) => this.openTerm(term), door, logger);
    this.leadership = new Leadership({
      sql: this.database,
      processName: instance.name,
      patience: config.patience,
      nodePatience: config.nodePatience,
      firstTerm: () => firstTermOf(this.database.members.epoch),
      callbacks: this.coordinator,
      failpoints,
      metrics,
      logger,
    });
    this.database.members.onEpoch(() => this.leadership.beginAgain('the database is in a new epoch'));
  }

  async onModuleInit(): Promise<void> {
    if (this.serviceServer === undefined)
      throw new Error('TRISTATE_CALL_ADDRESS is missing: other services call the coordinator');
    this.streams = serveCoordinator({
      server: this.serviceServer,
      coordinator: this.coordinator,
      epoch: () => (this.policy.sharesEpochs ? this.database.members.epoch : 0),
      positions: this.positions,
      retire: () => void this.retire(),
      readLog: (gid) => readLogOnDisk(this.database, gid),
      failpoints: this.failpoints,
      trace: this.trace,
      logger: this.logger,
    });
    serveRetention(this.serviceServer, logRecords(this.database));
    await this.leadership.start();
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.retire();
  }

  private async retire(): Promise<void> {
    try {
      await this.leadership.stop();
    } catch (error) {
      this.logger.warn({ err: error }, 'cannot release the lease, which expires later');
    }
  }

  private openTerm(term: number): Term {
    const { clients, metrics, failpoints, trace, logger } = this;
    const { epoch } = this.database.members;
    let channels: ParticipantChannels | undefined;
    const log = new GroupCommitLog({
      sql: this.database,
      term,
      isOver: () => this.database.members.epoch !== epoch,
      // Log and trace each write under its transaction's id and span, even if a participant's reply has triggered it.
      forRequest: (gid, write) =>
        runInScope({ correlationId: gid, span: tracer?.transactions.parentFor(gid) }, write),
      // While a log write is stalled, ask the participants not to decide 3PC branches by timeout. That is not needed if
      // all databases share a cluster, because the participants then notice a failover themselves.
      stalled: this.policy.sharesEpochs ? undefined : () => channels?.askToWait(),
      termEnded: () => this.leadership.depose(term, 'the log contains a later term'),
      metrics,
      logger,
    });
    return openTerm({
      number: term,
      log,
      connect: (inbox) =>
        (channels = new ParticipantChannels({
          clients,
          services: participantsOf(this.instance.services),
          term,
          inbox,
          positions: this.positions,
          failpoints,
          trace,
          metrics,
          logger,
        })),
      depose: (why, laterTerm) => this.leadership.depose(term, why, laterTerm),
      hasOwnCluster: this.policy.failsOverAlone,
      maxOpen: this.config.maxOpen,
      failpoints,
      trace,
      metrics,
      logger,
      clock: systemClock,
    });
  }
}

export const coordinatorMigrations: readonly SchemaMigrations[] = [
  { schema: 'coordinator', directory: 'services/coordinator/adapters/migrations' },
];
