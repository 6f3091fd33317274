import {
  Inject,
  Module,
  type BeforeApplicationShutdown,
  type OnApplicationBootstrap,
  type OnModuleInit,
} from '@nestjs/common';
import { Audit, type AuditSource } from '#transactions/audit/audit.js';
import { RemoteAuditSource } from '#transactions/audit/audit-grpc.js';
import { RestAuditSource } from '#transactions/audit/rest-audit-source.js';
import { InstanceConfig } from '#service-kit/config/instance-config.js';
import { Secrets } from '#service-kit/config/read-secrets.js';
import { TransportConfig } from '#service-kit/config/transport-config.js';
import { CallsModule } from '#service-kit/modules/calls.module.js';
import { RestClientsModule } from '#service-kit/modules/rest-clients.module.js';
import { typedFactory } from '#service-kit/process/typed-factory.js';
import { observeStore } from '#service-kit/traffic/observe-store.js';
import { ControlPlaneConfig, readControlPlaneConfig } from './config.js';
import { ServiceClients } from '#service-kit/calls/service-clients.js';
import { ServiceServer } from '#service-kit/calls/service-server.js';
import { Logger } from '#service-kit/logging/logger.js';
import { Metrics } from '#service-kit/metrics/metrics.js';
import { MembershipView } from '#service-kit/membership/members-view.js';
import { RestClients } from '#service-kit/rest/rest-client.js';
import { remoteRecords } from '#transactions/retention/retention-grpc.js';
import { probeTimeoutMs } from '#protocols/failure-detector/defaults.js';
import { BalancingController } from './api/balancing.controller.js';
import { BOOKS, ControlController } from './api/control.controller.js';
import { FaultsController } from './api/faults.controller.js';
import { MembersController } from './api/members.controller.js';
import { MetricsController } from './api/metrics.controller.js';
import { MembershipEndpoint, serveMembership } from './api/membership.grpc.js';
import { balancingChangeSchema } from '#contract/control/balancing-openapi.js';
import { settingsSchema } from '#contract/control/settings.js';
import { StoreClient } from '#service-kit/store/store-client.js';
import { participantsOf } from '#contract/declarations.js';
import { isBuiltIn } from '#contract/service-names.js';
import { controlPaths } from '#contract/control/openapi.js';
import { ProcessesController } from './api/processes.controller.js';
import { SettingsController } from './api/settings.controller.js';
import { TransactionsController } from './api/transactions.controller.js';
import { ProcessControl } from './process-control.js';
import type { AuditLog } from './domain/audit-log.js';
import { BalancingSettings } from './domain/balancing-settings.js';
import type { Books } from './domain/check-invariants.js';
import { checkIfAvailable, InvariantMonitor } from './domain/invariant-monitor.js';
import { Retention } from './domain/retention.js';
import { ServiceMembers } from './domain/service-members.js';
import { registerInvariantMetrics } from './adapters/invariant-metrics.js';
import { StoredSettings } from './adapters/stored-settings.js';
import { probe } from './adapters/probe.js';

/** The control plane: members, invariants, retention, faults and settings. */
@Module({
  imports: [CallsModule, RestClientsModule],
  controllers: [
    ControlController,
    BalancingController,
    FaultsController,
    MembersController,
    MetricsController,
    ProcessesController,
    SettingsController,
    TransactionsController,
  ],
  providers: [
    typedFactory({
      provide: ControlPlaneConfig,
      inject: [InstanceConfig, TransportConfig, Secrets],
      useFactory: readControlPlaneConfig,
    }),
    typedFactory({
      provide: ProcessControl,
      inject: [ControlPlaneConfig, ServiceClients, Logger],
      useFactory: (config, clients, logger) => new ProcessControl(config, clients, logger),
    }),
    typedFactory({
      provide: StoredSettings,
      inject: [ControlPlaneConfig, Logger],
      useFactory: ({ store }, logger) =>
        new StoredSettings(
          store && new StoreClient(store, (sentence, { details }) => logger.warn({ details }, sentence)),
          logger,
        ),
    }),
    typedFactory({
      provide: ServiceMembers,
      inject: [ControlPlaneConfig, ProcessControl, Logger],
      useFactory: (config, control, logger) =>
        config.service === 'control-plane' ? newServiceMembers(config, control, logger) : undefined,
    }),
    typedFactory({
      provide: BalancingSettings,
      inject: [ControlPlaneConfig, ProcessControl, ServiceMembers],
      useFactory: (config, { audit }, members: ServiceMembers | undefined) =>
        members && newBalancingSettings(config, members, audit),
    }),
    {
      provide: BOOKS,
      inject: [ControlPlaneConfig, { token: Audit, optional: true }, ServiceClients, RestClients],
      useFactory: (
        config: ControlPlaneConfig,
        audit: Audit | undefined,
        clients: ServiceClients,
        rest: RestClients,
      ) => newBooks(config, { audit: audit ?? new Audit(), clients, rest }),
    },
  ],
})
export class ControlPlaneModule implements OnModuleInit, OnApplicationBootstrap, BeforeApplicationShutdown {
  static readonly openApi = controlPaths;
  private retention: Retention | undefined;
  private monitor: InvariantMonitor | undefined;

  constructor(
    private readonly control: ProcessControl,
    private readonly balancing: BalancingSettings | undefined,
    private readonly serviceServer: ServiceServer | undefined,
    private readonly members: ServiceMembers | undefined,
    private readonly ownView: MembershipView,
    private readonly stored: StoredSettings,
    private readonly logger: Logger,
    private readonly config: ControlPlaneConfig,
    private readonly clients: ServiceClients,
    private readonly metrics: Metrics,
    @Inject(BOOKS) private readonly books: () => Books,
  ) {}

  onModuleInit(): void {
    const { store } = this.config;
    if (store !== undefined) observeStore(store.urls, this.metrics.traffic, store);
    this.restoreSettings();
    const { members, serviceServer, logger } = this;
    if (members === undefined || serviceServer === undefined) return;
    serveMembership(serviceServer, new MembershipEndpoint(members, logger));
    // The control plane also calls other services. Its own view is always the latest.
    members.onChange(() => this.ownView.update(members.view()));
    members.onChange(() => this.control.followCanaries(members.view().members));
  }

  onApplicationBootstrap(): void {
    const { retentionMs, invariantsIntervalMs, peers, service } = this.config;
    const log = peers.has('coordinator') ? remoteRecords('coordinator', this.clients) : undefined;
    // Only a dedicated control-plane process runs the periodic check. Below stage 10, this module runs inside every
    // instance of the monolith or the order service, and each instance would repeat the same check.
    if (service === 'control-plane' && invariantsIntervalMs > 0) {
      this.monitor = new InvariantMonitor({
        check: () => checkIfAvailable(this.books(), log),
        publish: registerInvariantMetrics(this.metrics.registry),
        intervalMs: invariantsIntervalMs,
        logger: this.logger,
        nowMs: () => performance.now(),
      });
      this.monitor.start();
    }
    if (retentionMs === Infinity) return;
    this.retention = new Retention({ books: this.books(), log, retentionMs, logger: this.logger });
    this.retention.start();
  }

  private restoreSettings(): void {
    const { stored, balancing, control } = this;
    void stored.restore('settings', settingsSchema, (change) => control.settings.restore(change));
    if (balancing !== undefined)
      void stored.restore('balancing', balancingChangeSchema, (chosen) => balancing.restore(chosen));
  }

  beforeApplicationShutdown(): void {
    this.retention?.stop();
    this.monitor?.stop();
    this.stored.close();
    this.members?.close();
    this.control.close();
    this.balancing?.close();
  }
}

function newServiceMembers(
  { heartbeat }: ControlPlaneConfig,
  { audit, settings }: ProcessControl,
  logger: Logger,
): ServiceMembers {
  const members = new ServiceMembers({
    heartbeat,
    probe: (httpAddress) => probe(httpAddress, probeTimeoutMs),
    audit,
    logger,
    shedding: () => settings.shedding,
  });
  settings.onChange(() => members.publish());
  return members;
}

function newBalancingSettings(
  { balancing: configured }: ControlPlaneConfig,
  members: ServiceMembers,
  audit: AuditLog,
): BalancingSettings {
  const balancing = new BalancingSettings({
    configured,
    members: () => members.balanced(),
    audit,
    changed: () => members.publish(),
  });
  members.balanceBy(balancing);
  return balancing;
}

interface BookSources {
  readonly audit: Audit;
  readonly clients: ServiceClients;
  readonly rest: RestClients;
}

/** Called later, when all modules have registered their books. */
function newBooks(
  { transport, service, services }: ControlPlaneConfig,
  { audit, clients, rest }: BookSources,
): () => Books {
  switch (transport) {
    case 'in-process':
      return () => ({
        account: localBook(audit, 'account'),
        inventory: localBook(audit, 'inventory'),
        order: localBook(audit, 'order'),
      });
    case 'rest': {
      const account = new RestAuditSource('account', rest);
      const inventory = new RestAuditSource('inventory', rest);
      return () => ({ account, inventory, order: localBook(audit, 'order') });
    }
    case 'grpc':
    case 'rpc': {
      const account = new RemoteAuditSource('account', clients);
      const inventory = new RemoteAuditSource('inventory', clients);
      const order = new RemoteAuditSource('order', clients);
      const added = participantsOf(services)
        .filter((name) => !isBuiltIn(name))
        .map((name) => ({
          service: name,
          source: new RemoteAuditSource(name, clients),
          orderBranch: services[name]?.orderBranch,
        }));
      // In stages without a control plane, the order service has this module.
      return () => ({
        account,
        inventory,
        added,
        order: service === 'order' ? localBook(audit, 'order') : order,
      });
    }
  }
}

function localBook(audit: Audit, service: string): AuditSource {
  const source = audit.sources().get(service);
  if (source === undefined) throw new Error(`The ledger of ${service} is not in this process`);
  return source;
}
