import { EventEmitter } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, expect, it } from '@jest/globals';
import type { ServedStream } from '../calls/service-server.js';
import { batching } from '../config/batching.js';
import type { Batch } from './batches.js';
import { StreamEndpoint } from './stream-endpoint.js';

interface Message {
  readonly correlationId: string;
}

/** Stream as the server sees it. */
class Stream extends EventEmitter {
  readonly written: unknown[] = [];
  readonly sendMetadata = (): void => undefined;
  readonly write = (reply: unknown): void => {
    this.written.push(reply);
    this.emit('written');
  };
}

afterEach(() => void (batching.isEnabled = true));

it.each([
  [true, [3]],
  [false, [1, 1, 1]],
])('with batching %s, sends three responses in batches of %j', async (isEnabled, sizes) => {
  batching.isEnabled = isEnabled;
  const server = { processName: 'coordinator-1', logger: { error: () => undefined } };
  const stream = new Stream();
  new StreamEndpoint<Message, Message>((message) => Promise.resolve(message), server).accept(stream as never);
  stream.emit('data', { messages: ['a', 'b', 'c'].map((correlationId) => ({ correlationId })) });
  while (stream.written.length < sizes.length) await nextTurn();
  expect(stream.written.map((batch) => (batch as Batch<Message>).messages.length)).toEqual(sizes);
});

it('sends no response to a message that fails, and responds to the next one', async () => {
  const logged: unknown[] = [];
  const logger = { error: (fields: unknown) => void logged.push(fields) };
  const failure = new Error('the log cannot be read');
  const asked: string[] = [];
  const endpoint = new StreamEndpoint<Message, Message>(
    ({ correlationId }) => {
      asked.push(correlationId);
      return correlationId === 'first' ? Promise.reject(failure) : Promise.resolve({ correlationId });
    },
    { processName: 'coordinator-1', logger },
  );
  const stream = new Stream();
  endpoint.accept(stream as unknown as ServedStream<Batch<Message>, Batch<Message>>);
  const written = new Promise((resolve) => stream.once('written', resolve));
  stream.emit('data', { messages: [{ correlationId: 'first' }, { correlationId: 'second' }] });
  await written;
  expect(asked).toEqual(['first', 'second']);
  expect(stream.written).toEqual([{ messages: [{ correlationId: 'second' }] }]);
  expect(logged).toEqual([{ err: failure }]);
});
