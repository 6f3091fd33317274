import { Module, Optional, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import type { ProtocolName } from '#contract/choices.js';
import { participantsOf, requireDeclaredActions } from '#contract/declarations.js';
import { Database } from '#database/postgres/database.js';
import { untilReachable } from '#database/postgres/wait-for-start.js';
import { ServiceServer } from '#service-kit/calls/service-server.js';
import { InstanceConfig } from '#service-kit/config/instance-config.js';
import { FAILPOINTS, IS_PARTICIPANT } from '#service-kit/config/tokens.js';
import { readTransactionsConfig } from '#service-kit/config/transactions-config.js';
import { TransportConfig } from '#service-kit/config/transport-config.js';
import { noFailpoints, type Failpoints } from '#service-kit/faults/failpoints.js';
import { loggerOfNest } from '#service-kit/logging/logger-of-nest.js';
import { Logger } from '#service-kit/logging/logger.js';
import { Metrics } from '#service-kit/metrics/metrics.js';
import { configurableModule } from '#service-kit/modules/configurable-module.js';
import { optional, typedFactory } from '#service-kit/process/typed-factory.js';
import { Trace } from '#service-kit/trace/trace.js';
import { serveAudit } from '../audit/audit-grpc.js';
import { Audit, type Invariant } from '../audit/audit.js';
import { BranchBook } from '../audit/branch-book.js';
import type { BranchHandler } from '../participant/branch-handler.js';
import { Branches } from '../participant/branches.js';
import { serveParticipant } from '../participant/participant-endpoint.js';
import { Participant } from '../participant/participant.js';
import { requirePreparedTransactions } from '../participant/prepared-transactions.js';
import { rehearseRepair, rehearseSequence } from '../participant/rehearse-repair.js';
import { noMetrics } from '../runtime/observers.js';

export interface ParticipantOptions {
  /** The actions that the shop's coordinator may call. A module can add more in `onModuleInit`, with `Participant`. */
  readonly handlers?: readonly BranchHandler[];
  /** `tristate verify` checks them. A module can add more with `Audit`. */
  readonly invariants?: readonly Invariant[];
}

abstract class ParticipantConfig {
  abstract readonly handlers: readonly BranchHandler[];
  abstract readonly invariants: readonly Invariant[];
  /** The start fails if the database cannot run this protocol. */
  abstract readonly defaultProtocol: ProtocolName;
}

const complete = ({ handlers = [], invariants = [] }: ParticipantOptions): ParticipantConfig => ({
  handlers,
  invariants,
  defaultProtocol: readTransactionsConfig({}).defaultProtocol,
});

/**
 * Runs handlers behind the fence. It needs `DatabaseModule` with `participantMigrations`. In a shop it also serves the
 * coordinator and `tristate verify`. In any other application, the application passes its messages to `Branches`.
 */
@Module({
  providers: [
    Audit,
    { provide: IS_PARTICIPANT, useValue: true },
    typedFactory({
      provide: Branches,
      inject: [Database, optional(InstanceConfig)],
      useFactory: (database, instance) => new Branches(database, instance !== undefined),
    }),
    {
      provide: Participant,
      inject: [
        Database,
        ...[InstanceConfig, Metrics, Logger, Trace, FAILPOINTS].map((token) => ({ token, optional: true })),
      ],
      useFactory: newParticipant,
    },
  ],
  exports: [Participant, Audit, Branches, IS_PARTICIPANT],
})
export class ParticipantModule
  extends configurableModule<ParticipantOptions>(ParticipantConfig, complete)
  implements OnApplicationBootstrap, OnModuleDestroy
{
  constructor(
    private readonly config: ParticipantConfig,
    private readonly participant: Participant,
    private readonly audit: Audit,
    private readonly database: Database,
    @Optional() private readonly instance?: InstanceConfig,
    @Optional() private readonly transport?: TransportConfig,
    @Optional() private readonly server?: ServiceServer,
    @Optional() private readonly trace?: Trace,
    @Optional() private readonly logger?: Logger,
  ) {
    super();
    participant.guardRepairs((sql) => audit.findDoubts(sql));
    for (const handler of config.handlers) participant.register(handler);
    for (const invariant of config.invariants) audit.addInvariant(invariant);
  }

  /** All modules have registered their handlers now. A service that registers no books gets a `BranchBook`. */
  async onApplicationBootstrap(): Promise<void> {
    const { participant, audit, database, instance, server, trace, logger } = this;
    const service = serviceOf(instance);
    if (instance === undefined || service === undefined || trace === undefined || logger === undefined)
      return;
    if (!participantsOf(instance.services).includes(service))
      throw new Error(`${service} has handlers for branches: set services.${service}.participant to true`);
    if (this.transport === undefined) throw new Error(`${service} is a participant: import TransportModule`);
    await untilReachable(() => requirePreparedTransactions(database, this.config.defaultProtocol), logger);
    if (server === undefined) return;
    const { schema, actions } = participant;
    requireDeclaredActions(instance.services, service, actions);
    if (schema === undefined)
      throw new Error(`${service} needs at least one handler, and all of them in one schema`);
    serveAudit(
      server,
      audit.sources().get(service) ?? new BranchBook(database, schema, audit.invariants),
      (request) => rehearseRepair({ service, participant, sql: database }, request),
      (request) => rehearseSequence({ service, participant, sql: database }, request),
    );
    if (this.transport.peers.has('coordinator')) return serveParticipant(server, participant, logger);
    // Only the stages without a coordinator need it.
    const { serveSingleBranches } = await import('../participant/single-branches-endpoint.js');
    serveSingleBranches(server, { database, participant, trace });
  }

  onModuleDestroy(): Promise<void> {
    return this.participant.stop();
  }
}

/** Undefined outside of a shop, and in a process with the modules of several services. Neither gets messages. */
const serviceOf = (instance: InstanceConfig | undefined): string | undefined =>
  instance?.contains.length === 0 ? instance.service : undefined;

function newParticipant(
  database: Database,
  instance?: InstanceConfig,
  metrics?: Metrics,
  logger = loggerOfNest('ParticipantModule'),
  trace = new Trace('participant'),
  failpoints: Failpoints = noFailpoints,
): Participant {
  const service = serviceOf(instance);
  return new Participant({ service, database, metrics: metrics ?? noMetrics, logger, trace, failpoints });
}
