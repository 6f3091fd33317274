import { Metadata } from '@grpc/grpc-js';
import {
  ControlService,
  type ControlReport,
  type ControlServer,
  type ControlState,
  type ReadEventsReply,
  type ReadEventsRequest,
} from '#generated/tristate/control/v1/control.js';
import type { ServedStream, ServiceServer } from '../calls/service-server.js';
import { unary } from '../grpc/unary-handler.js';
import type { Logger } from '../logging/logger.js';
import type { Settings } from '../settings/settings.js';
import type { EventRecorder } from '../trace/event-recorder.js';
import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import type { ActiveFaults } from './active-faults.js';

type ControlStream = ServedStream<ControlState, ControlReport>;

/** Maximum time that a crash fault waits until the control plane has its report. */
const acknowledgementMs = 300;

/** Maximum number of events in one message. */
const maxEventsInMessage = 512;

/** Maximum number of reports in the queue. More are dropped: the control plane does not read them. */
const maxUnsent = 1_024;

/** The process's side of the control stream: applies faults and traces, and reports events. */
export class ControlEndpoint {
  /** Latest stream of the control plane: an older one may be broken without a notice. */
  private stream: ControlStream | undefined;
  private lastNumber = 0;
  private readonly waiting = new Map<number, () => void>();

  constructor(
    private readonly faults: ActiveFaults,
    private readonly recorder: EventRecorder,
    private readonly settings: Settings,
    private readonly logger: Logger,
  ) {
    faults.reportTo((fault, gid, atUs, mustArrive) => {
      // Send the buffered trace events first, so that they arrive before the report that the fault was triggered.
      recorder.flush();
      return this.reportActedFault(fault.id, gid, atUs, mustArrive);
    });
  }

  attach(stream: ControlStream): void {
    this.end();
    this.stream = stream;
    // The headers tell the control plane that the stream is open.
    stream.sendMetadata(new Metadata());
    stream.on('data', (state: ControlState) => {
      if (this.stream === stream) this.apply(stream, state);
    });
    const ended = (): void => {
      if (this.stream === stream) this.end();
    };
    stream.on('end', () => {
      ended();
      stream.end();
    });
    stream.on('error', ended);
    stream.on('close', ended);
    stream.on('cancelled', ended);
  }

  readEvents({ gid }: ReadEventsRequest): ReadEventsReply {
    return { events: this.recorder.eventsOf(gid).map((event) => JSON.stringify(event)) };
  }

  drain(): void {
    this.stream?.end();
    this.end();
  }

  private apply(stream: ControlStream, state: ControlState): void {
    for (const number of state.acknowledged) this.waiting.get(number)?.();
    this.faults.replace(state.faults);
    this.applySettings(state.settings);
    this.recorder.watch(state.tracedCorrelationIds, (events) => report(stream, events));
    stream.write({ report: { $case: 'applied', applied: state.version }, number: 0 });
  }

  private applySettings(json: string): void {
    try {
      this.settings.apply(json);
    } catch (error) {
      this.logger.warn({ err: error }, 'settings of another version were not taken over');
    }
  }

  /** Ends all faults: without the control plane there is no way to remove one. */
  private end(): void {
    if (this.stream === undefined) return;
    this.stream = undefined;
    if (this.faults.size > 0) this.logger.info('the control stream ended, and all faults with it');
    this.faults.clear();
    this.settings.apply('');
    this.recorder.watch([], undefined);
    for (const resolve of this.waiting.values()) resolve();
  }

  private reportActedFault(faultId: string, gid: string, atUs: number, mustArrive: boolean): Promise<void> {
    const { stream } = this;
    if (stream === undefined) return Promise.resolve();
    if (stream.writableLength >= maxUnsent) return Promise.resolve();
    const number = mustArrive ? (this.lastNumber += 1) : 0;
    stream.write({ report: { $case: 'faultActed', faultActed: { faultId, gid, atUs } }, number });
    return number === 0 ? Promise.resolve() : this.acknowledged(number);
  }

  private acknowledged(number: number): Promise<void> {
    return new Promise((resolve) => {
      const finish = (): void => {
        clearTimeout(timer);
        this.waiting.delete(number);
        resolve();
      };
      const timer = setTimeout(finish, acknowledgementMs);
      this.waiting.set(number, finish);
    });
  }
}

function report(stream: ControlStream, events: readonly ProtocolEvent[]): void {
  if (stream.writableLength >= maxUnsent) return;
  for (let from = 0; from < events.length; from += maxEventsInMessage) {
    const batch = events.slice(from, from + maxEventsInMessage).map((event) => JSON.stringify(event));
    stream.write({ report: { $case: 'events', events: { events: batch } }, number: 0 });
  }
}

export function serveControl(server: ServiceServer, endpoint: ControlEndpoint): void {
  const implementation: ControlServer = {
    attach: (stream) => endpoint.attach(stream),
    readEvents: unary<ReadEventsRequest, ReadEventsReply>((request) =>
      Promise.resolve(endpoint.readEvents(request)),
    ),
  };
  server.add(ControlService, implementation, endpoint);
}
