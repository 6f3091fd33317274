import type { EventEmitter } from 'node:events';
import type { OpenedStream } from '../calls/service-clients.js';
import type { ServedStream } from '../calls/service-server.js';
import { batching } from '../config/batching.js';

/** Several messages that travel as one, since a message of its own costs more than its content. */
export interface Batch<Message> {
  messages: Message[];
}

type Deliver<Message> = (message: Message) => void;

/**
 * Returns a sender that collects the messages of one turn of the event loop, and sends them as one batch. If batching
 * is disabled, the sender sends each message at once.
 */
function newSender<Message>(send: (batch: Batch<Message>) => unknown): {
  write: (message: Message) => boolean;
  flush: () => void;
} {
  let messages: Message[] = [];
  const flush = (): void => {
    const batch = { messages };
    messages = [];
    if (batch.messages.length > 0) send(batch);
  };
  const write = (message: Message): boolean => {
    if (!batching.isEnabled) send({ messages: [message] });
    else if (messages.push(message) === 1) setImmediate(flush);
    return true;
  };
  return { write, flush };
}

/** A stream whose messages are sent and received in batches. */
export function inBatches<Request, Reply>(
  stream: OpenedStream<Batch<Request>, Batch<Reply>>,
): OpenedStream<Request, Reply> {
  const { write, flush } = newSender<Request>((batch) => stream.write(batch));
  const batched = {
    get writableLength() {
      return stream.writableLength;
    },
    write,
    end: () => {
      flush();
      stream.end();
    },
    on: listening<Reply>(stream),
  };
  return batched as unknown as OpenedStream<Request, Reply>;
}

/** The other end of such a stream. */
export function serveInBatches<Request, Reply>(
  stream: ServedStream<Batch<Request>, Batch<Reply>>,
): ServedStream<Request, Reply> {
  const { write, flush } = newSender<Reply>((batch) => stream.write(batch));
  const batched = {
    metadata: stream.metadata,
    get writableLength() {
      return stream.writableLength;
    },
    write,
    end: () => {
      flush();
      stream.end();
    },
    on: listening<Request>(stream),
    emit: (event: string, value: unknown) => stream.emit(event, value),
    sendMetadata: stream.sendMetadata.bind(stream),
  };
  return batched as unknown as ServedStream<Request, Reply>;
}

type Listener = Parameters<EventEmitter['on']>[1];

function listening<Received>(stream: {
  on(event: string, listener: Listener): unknown;
}): (event: string, listener: Listener) => void {
  return (event, listener) => {
    const deliver = listener as Deliver<Received>;
    if (event !== 'data') stream.on(event, listener);
    else stream.on(event, ({ messages }: Batch<Received>) => messages.forEach((message) => deliver(message)));
  };
}
