import type { FaultActed } from '#generated/tristate/control/v1/control.js';
import type { Topology } from '#contract/control/schemas.js';
import type { MemberView } from '#contract/membership/view.js';
import type { ControlPlaneConfig } from './config.js';
import type { ServiceClients } from '#service-kit/calls/service-clients.js';
import type { Logger } from '#service-kit/logging/logger.js';
import { AuditLog } from './domain/audit-log.js';
import { InjectedFaults } from './domain/injected-faults.js';
import { ProcessSettings } from './domain/process-settings.js';
import { targetsOf, withCanaries, type Target } from './domain/targets.js';
import { TracedRequests } from './domain/traced-requests.js';
import { TransactionEvents } from './domain/transaction-events.js';
import { ControlChannels, type ControlSource } from './adapters/control-channels.js';
import { Coordinators } from './adapters/coordinators.js';
import { readEventsOverHttp, type RememberedEvents } from './adapters/remembered-events.js';

type Parts = Pick<ControlPlaneConfig, 'topology' | 'peers' | 'secrets' | 'services'>;

/** Faults, traces and events of transactions, with the control streams to the processes. */
export class ProcessControl {
  readonly audit: AuditLog;
  readonly faults: InjectedFaults;
  readonly traces: TracedRequests;
  readonly events = new TransactionEvents();
  readonly channels: ControlChannels;
  readonly coordinators: Coordinators;
  readonly settings: ProcessSettings;
  /** Whether any process supports faults and settings. */
  readonly hasTargets: boolean;
  /** The configured processes, and the canaries that have joined. */
  topology: Topology | undefined;
  /** `faults` reads this list, so `followCanaries` changes it in place. */
  private readonly targets: Target[];

  constructor(
    private readonly config: Parts,
    clients: ServiceClients,
    logger: Logger,
  ) {
    // Without a process of its own, the control plane is in several processes, and controls none.
    const targets = config.peers.has('control-plane') ? targetsOf(config.topology) : [];
    this.targets = targets;
    this.topology = config.topology;
    const changed = (): void => this.channels.push();
    this.audit = new AuditLog(logger);
    this.faults = new InjectedFaults({ targets, services: config.services, audit: this.audit, changed });
    this.traces = new TracedRequests(this.audit, changed);
    this.settings = new ProcessSettings(this.audit);
    this.settings.onChange(changed);
    this.hasTargets = targets.length > 0;
    this.channels = new ControlChannels(clients, targets, this.source(), logger);
    this.coordinators = new Coordinators(clients, config.peers.get('coordinator') ?? []);
  }

  /**
   * Adds the current canaries to the targets, so that faults, traces and settings also reach them. Call it with each
   * new list of the members.
   */
  followCanaries(members: readonly MemberView[]): void {
    if (this.config.topology === undefined) return;
    this.topology = withCanaries(this.config.topology, members);
    this.targets.splice(0, Infinity, ...targetsOf(this.topology));
    this.channels.retarget(this.targets);
  }

  /** Events of a transaction that its processes still have in memory. */
  readEvents(gid: string): Promise<RememberedEvents> {
    return this.config.peers.has('control-plane')
      ? this.channels.readEvents(gid)
      : readEventsOverHttp(gid, this.config);
  }

  close(): void {
    this.faults.close();
    this.traces.close();
    this.channels.close();
  }

  private source(): ControlSource {
    return {
      stateOf: (process) => ({
        faults: this.faults.faultsOf(process),
        tracedCorrelationIds: this.traces.correlationIds(),
        settings: this.settings.json,
      }),
      attached: (process) => this.events.attached(process),
      detached: (process) => {
        this.faults.detached(process);
        this.events.detached(process);
      },
      faultActed: (process, acted) => this.faultActed(process, acted),
      happened: (events) => {
        for (const event of events) this.events.add(event);
      },
    };
  }

  private faultActed(process: string, { faultId, gid, atUs }: FaultActed): void {
    const fault = this.faults.acted(process, faultId);
    if (fault === undefined) return;
    const { point, action } = fault;
    // A crash deletes the events in the memory of the process, so the control plane keeps this one.
    this.events.add({ gid, process, atUs, what: { kind: 'fault', point, action } });
    if (action === 'crash') this.events.crashing(process, gid);
  }
}
