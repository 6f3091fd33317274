import { createReadStream } from 'node:fs';
import { pipeline, Readable } from 'node:stream';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { encodingOf, unreadableFile } from '#input/text-file.js';

/** nginx accepts a body of 1 MiB by default. */
const maxLineLength = 2 ** 20;

/** Calls `take` for each line of a file or a pipe of any size. `-` is standard input. The content tells gzip and zstd. */
export async function readLines(file: string, take: (line: string) => void): Promise<void> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  let rest = '';
  try {
    for await (const bytes of await unpack(file === '-' ? process.stdin : createReadStream(file))) {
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
  const magic = first.done === true ? '' : first.value.toString('hex', 0, 4);
  const create = magic.startsWith('1f8b')
    ? createGunzip
    : magic === '28b52ffd'
      ? createZstdDecompress
      : undefined;
  // The reader of the last stream gets the error of any stream.
  return create === undefined ? all() : pipeline(Readable.from(all()), create(), () => undefined);
}
