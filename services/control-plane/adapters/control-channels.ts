import { isDeepStrictEqual } from 'node:util';
import {
  ControlService,
  type ControlReport,
  type ControlState,
  type FaultActed,
} from '#generated/tristate/control/v1/control.js';
import type { ServiceClients } from '#service-kit/calls/service-clients.js';
import { StreamChannel } from '#service-kit/grpc/stream-channel.js';
import type { Logger } from '#service-kit/logging/logger.js';
import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import type { Target } from '../domain/targets.js';
import { parseEvents } from './parse-events.js';
import type { RememberedEvents } from './remembered-events.js';

/** The state to send to processes, and the receiver of their reports. */
export interface ControlSource {
  stateOf(process: string): Pick<ControlState, 'faults' | 'tracedCorrelationIds' | 'settings'>;
  attached(process: string): void;
  /** The process may have ended. Its faults have. */
  detached(process: string): void;
  faultActed(process: string, acted: FaultActed): void;
  happened(events: readonly ProtocolEvent[]): void;
}

/** Maximum wait for processes without a response. A paused process applies the state after it resumes. */
const appliedMs = 1_000;
const readEventsMs = 1_500;

/** Version before the first state was sent. */
const unknown = -1;

interface Attachment {
  readonly target: Target;
  readonly channel: StreamChannel<ControlState, ControlReport>;
  /** Latest version sent to the process, and latest version that it has applied. */
  sent: number;
  applied: number;
}

interface Waiting {
  readonly version: number;
  readonly resolve: () => void;
}

/** Streams of the control plane, one to each process that supports faults. */
export class ControlChannels {
  private attachments: Attachment[];
  private version = 0;
  private readonly waiting = new Set<Waiting>();

  constructor(
    private readonly clients: ServiceClients,
    targets: readonly Target[],
    private readonly source: ControlSource,
    private readonly logger: Logger,
  ) {
    this.attachments = targets.map((target) => this.attach(target));
  }

  /** Opens streams to new targets, and closes the streams of processes that are no longer targets. */
  retarget(targets: readonly Target[]): void {
    const before = this.attachments;
    this.attachments = targets.map(
      (target) => before.find((one) => isDeepStrictEqual(one.target, target)) ?? this.attach(target),
    );
    for (const { target, channel } of before.filter((one) => !this.attachments.includes(one))) {
      channel.close();
      this.source.detached(target.name);
    }
    this.settle();
  }

  /**
   * Sends the current state to every process. A process that has not applied the previous one gets it
   * afterwards, so that no messages queue up for a paused process.
   */
  push(): void {
    this.version += 1;
    for (const attachment of this.attachments) {
      if (attachment.sent === attachment.applied) this.send(attachment);
    }
  }

  /**
   * Waits until every connected process has applied the latest state, for at most a second.
   *
   * @returns the processes that have not
   */
  async applied(): Promise<string[]> {
    const { version } = this;
    if (!this.isApplied(version)) await this.waitFor(version);
    return this.attachments
      .filter(({ applied, channel }) => !channel.isOpen || applied < version)
      .map(({ target }) => target.name);
  }

  /** Events of a transaction from all processes, and the processes that did not respond. */
  async readEvents(gid: string): Promise<RememberedEvents> {
    const replies = await Promise.all(
      this.attachments.map(async ({ target }) => {
        const deadlineAtMs = Date.now() + readEventsMs;
        const callee = { address: target.callAddress };
        const result = await this.clients.ask(callee, ControlService.readEvents, { gid }, deadlineAtMs);
        return result.outcome === 'success' ? parseEvents(result.reply.events) : target.name;
      }),
    );
    return {
      events: replies.flatMap((reply) => (typeof reply === 'string' ? [] : reply)),
      unreachable: replies.filter((reply) => typeof reply === 'string'),
    };
  }

  close(): void {
    for (const { channel } of this.attachments) channel.close();
    this.settle();
  }

  private attach(target: Target): Attachment {
    const attachment: Attachment = {
      target,
      sent: unknown,
      applied: unknown,
      channel: new StreamChannel(
        {
          ...this.clients.streamsTo(target.callAddress, ControlService.attach),
          opened: () => {
            this.source.attached(target.name);
            this.send(attachment);
          },
          receive: (report: ControlReport) => this.receive(attachment, report),
          lost: () => {
            attachment.sent = unknown;
            attachment.applied = unknown;
            this.source.detached(target.name);
            this.settle();
          },
        },
        this.logger,
      ),
    };
    return attachment;
  }

  private send(attachment: Attachment, acknowledged: number[] = []): void {
    const { channel, target } = attachment;
    if (!channel.isOpen) return;
    attachment.sent = this.version;
    channel.write({ version: this.version, ...this.source.stateOf(target.name), acknowledged });
  }

  private receive(attachment: Attachment, { report, number }: ControlReport): void {
    switch (report?.$case) {
      case 'applied':
        attachment.applied = report.applied;
        if (report.applied < this.version && report.applied === attachment.sent) this.send(attachment);
        this.settle();
        break;
      case 'faultActed':
        this.source.faultActed(attachment.target.name, report.faultActed);
        break;
      case 'events':
        this.source.happened(parseEvents(report.events.events));
        break;
      case undefined:
        break;
    }
    if (number !== 0) this.send(attachment, [number]);
  }

  private isApplied(version: number): boolean {
    return this.attachments.every(({ applied, channel }) => !channel.isOpen || applied >= version);
  }

  private waitFor(version: number): Promise<void> {
    return new Promise((done) => {
      const resolve = (): void => {
        clearTimeout(timer);
        this.waiting.delete(waiting);
        done();
      };
      const waiting = { version, resolve };
      const timer = setTimeout(resolve, appliedMs);
      this.waiting.add(waiting);
    });
  }

  private settle(): void {
    for (const { version, resolve } of this.waiting) if (this.isApplied(version)) resolve();
  }
}
