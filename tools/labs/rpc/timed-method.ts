import {
  InventoryService,
  type QuoteReply,
  type QuoteRequest,
} from '#generated/tristate/inventory/v1/inventory.js';
import type { TransportName } from './steps.js';

/** Notes moments on the clock that all processes of a machine share. */
export class Stopwatch {
  readonly momentsUs: number[] = [];
  private readonly offsetMs = clockOffsetMs();

  note(): void {
    this.momentsUs.push((performance.now() + this.offsetMs) * 1_000);
  }
}

/** `performance.now` begins with the process, `process.hrtime` with the machine. The first one costs less. */
function clockOffsetMs(): number {
  const readBoth = (): number => Number(process.hrtime.bigint()) / 1e6 - performance.now();
  // The largest difference has the least time between the two reads.
  return Math.max(...Array.from({ length: 1_000 }, readBoth));
}

const protobuf = InventoryService.quote;
const json = {
  ...protobuf,
  requestSerialize: (request: QuoteRequest): Buffer => Buffer.from(JSON.stringify(request)),
  requestDeserialize: (bytes: Buffer): QuoteRequest => JSON.parse(bytes.toString()) as QuoteRequest,
  responseSerialize: (reply: QuoteReply): Buffer => Buffer.from(JSON.stringify(reply)),
  responseDeserialize: (bytes: Buffer): QuoteReply => JSON.parse(bytes.toString()) as QuoteReply,
};

/** The method of the comparison. Its translations note when they begin and end. */
export function timedMethod(transport: TransportName, stopwatch: Stopwatch) {
  const method = transport === 'http' ? json : protobuf;
  const timed =
    <From, To>(translate: (from: From) => To) =>
    (from: From): To => {
      stopwatch.note();
      const to = translate(from);
      stopwatch.note();
      return to;
    };
  return {
    ...protobuf,
    requestSerialize: timed(method.requestSerialize),
    requestDeserialize: timed(method.requestDeserialize),
    // The method has noted its end, which is the beginning of this step.
    responseSerialize: (reply: QuoteReply): Buffer => {
      const bytes = method.responseSerialize(reply);
      stopwatch.note();
      return bytes;
    },
    responseDeserialize: timed(method.responseDeserialize),
  };
}
