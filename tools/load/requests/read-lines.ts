import { createReadStream } from 'node:fs';
import { pipeline, Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { encodingOf, unreadableFile } from '#input/text-file.js';

/** nginx accepts a body of 1 MiB by default. */
const maxLineLength = 2 ** 20;

/** Calls `take` for each line of a file or a pipe of any size. gzip is recognized by the content. */
export async function readLines(file: string, take: (line: string) => void): Promise<void> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  let rest = '';
  try {
    for await (const bytes of await unpack(createReadStream(file))) {
      // A log may contain any bytes that a client has sent, so invalid bytes spoil only their line.
      decoder ??= new TextDecoder(encodingOf(bytes));
      const text = rest + decoder.decode(bytes, { stream: true });
      // A carriage return at the end may be the first half of a line end.
      const lines = text.split(/\r\n|\n|\r(?!$)/);
      rest = lines.pop() ?? '';
      if (rest.length > maxLineLength) throw new Error('it has a line of more than 1 MiB');
      for (const line of lines) take(line);
    }
  } catch (cause) {
    throw unreadableFile(file, cause);
  }
  take(rest);
}

async function unpack(stream: Readable): Promise<AsyncIterable<Buffer>> {
  const chunks = stream[Symbol.asyncIterator]() as AsyncIterableIterator<Buffer>;
  const first = await chunks.next();
  async function* all(): AsyncGenerator<Buffer> {
    if (first.done !== true) yield first.value;
    yield* chunks;
  }
  const isGzip = first.done !== true && first.value[0] === 0x1f && first.value[1] === 0x8b;
  // The reader of the last stream gets the error of any stream.
  return isGzip ? pipeline(Readable.from(all()), createGunzip(), () => undefined) : all();
}
