import {
  MembershipService,
  type Heartbeat,
  type MembershipView as WireView,
} from '#generated/tristate/membership/v1/membership.js';
import { untilSharedBeatMs } from '#protocols/shared-beat.js';
import type { Address } from '#database/config.js';
import type { InstanceConfig } from '../config/instance-config.js';
import type { TransportConfig } from '../config/transport-config.js';
import type { Admission } from '../overload/admission.js';
import type { ServiceStreams } from '../calls/service-clients.js';
import { StreamChannel } from '../grpc/stream-channel.js';
import type { Logger } from '../logging/logger.js';
import { workTally } from '../traffic/work-tally.js';
import type { MembershipView } from './members-view.js';
import { fromWire } from '#contract/membership/view.js';

interface SenderParts {
  readonly intervalMs: number;
  readonly instance: InstanceConfig;
  readonly transport: TransportConfig;
  readonly streams: ServiceStreams;
  readonly view: MembershipView;
  readonly admission: Admission;
  readonly logger: Logger;
}

/** Maximum number of unsent heartbeats: more have no use. */
const maxUnsent = 16;

/** Sends heartbeats to the control plane, and receives its view of all members. */
export class HeartbeatSender {
  private readonly incarnation = Math.round(performance.timeOrigin);
  private channel: StreamChannel<Heartbeat, WireView> | undefined;
  private timer: NodeJS.Timeout | undefined;
  private usage = process.cpuUsage();
  private usageAtMs = performance.now();
  private leaving = false;

  constructor(private readonly parts: SenderParts) {}

  /** Starts the heartbeats: the process accepts requests from now on. */
  start(): void {
    const { streams, transport, view, logger } = this.parts;
    const [controlPlane] = transport.peers.get('control-plane') ?? [];
    if (controlPlane === undefined) return;
    this.channel = new StreamChannel<Heartbeat, WireView>(
      {
        ...streams.streamsTo(controlPlane, MembershipService.join),
        opened: () => this.beat(),
        receive: (told) => view.update(fromWire(told)),
      },
      logger,
    );
    this.planBeat();
  }

  /** Whether the stream to the control plane is open. Undefined in a shop without a control plane. */
  get isHeard(): boolean | undefined {
    return this.channel?.isOpen;
  }

  /** Drains this process by way of the control plane. Heartbeats continue, so that it does not become suspected. */
  leave(): void {
    this.leaving = true;
    this.beat();
  }

  close(): void {
    clearTimeout(this.timer);
    this.channel?.close();
  }

  private planBeat(): void {
    const pauseMs = untilSharedBeatMs(Date.now(), this.parts.intervalMs);
    this.timer = setTimeout(() => {
      this.planBeat();
      this.beat();
    }, pauseMs).unref();
  }

  private beat(): void {
    const { channel } = this;
    if (channel?.isOpen !== true || channel.unsent >= maxUnsent) return;
    const { instance, admission } = this.parts;
    const { transport, callAddress } = this.parts.transport;
    const addressOf = (address: Address | undefined): string =>
      address === undefined ? '' : `${instance.advertisedHost}:${address.port}`;
    channel.write({
      name: instance.name,
      service: instance.service,
      incarnation: this.incarnation,
      httpAddress: addressOf(instance.http),
      grpcAddress: transport === 'rpc' ? '' : addressOf(callAddress),
      rpcAddress: transport === 'rpc' ? addressOf(callAddress) : '',
      version: instance.version,
      canaryPercent: instance.canaryPercent,
      load: this.load(),
      inFlight: admission.inFlight,
      eventLoopLagMs: Math.round(admission.takeMaxDelayMs() * 10) / 10,
      leaving: this.leaving,
      overloaded: admission.isOverloaded,
      ...workTally.take(),
    });
  }

  /** CPU usage since the previous heartbeat, as a share of one core. */
  private load(): number {
    const nowMs = performance.now();
    const { user, system } = process.cpuUsage(this.usage);
    const passedMs = nowMs - this.usageAtMs;
    this.usage = process.cpuUsage();
    this.usageAtMs = nowMs;
    return passedMs <= 0 ? 0 : Math.min(1, (user + system) / 1000 / passedMs);
  }
}
