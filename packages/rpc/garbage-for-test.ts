import { connect } from 'node:net';
import * as fc from 'fast-check';
import { writeHello } from './hello.js';

export function frame(kind: number, id: number, body: Uint8Array = Buffer.alloc(0)): Buffer {
  const head = Buffer.alloc(9);
  head.writeUInt32BE(5 + body.length);
  head.writeUInt8(kind, 4);
  head.writeUInt32BE(id, 5);
  return Buffer.concat([head, body]);
}

/** Everything that a client can send: a mixture of correct, changed and random frames, in chunks of any size. */
export function anyConversation(key: string): fc.Arbitrary<Buffer[]> {
  const hello = fc.constantFrom(
    frame(0, 0, writeHello({ name: 'raw', key })),
    frame(0, 0, writeHello({ name: 'raw', key: 'guessed' })),
    Buffer.alloc(0),
  );
  const bytes = fc.uint8Array({ maxLength: 60 });
  const id = fc.constantFrom(0, 1, 2, 3, 0xffff_ffff);
  // Method 0, a deadline of up to 65 s, and no scope.
  const request = fc
    .tuple(id, fc.nat(0xffff), bytes)
    .map(([call, remainingMs, body]) =>
      frame(1, call, Buffer.concat([Buffer.of(0, 0, 0, 0, remainingMs >> 8, remainingMs & 255, 0, 0), body])),
    );
  const anyFrame = fc.tuple(fc.nat(15), id, bytes).map((parts) => frame(...parts));
  const part = fc.oneof({ weight: 4, arbitrary: request }, { weight: 2, arbitrary: anyFrame }, bytes);
  const cuts = fc.array(fc.integer({ min: 1, max: 200 }), { minLength: 1, maxLength: 5 });
  return fc.tuple(hello, fc.array(part, { maxLength: 12 }), cuts).map(([first, parts, lengths]) => {
    const stream = Buffer.concat([first, ...parts]);
    const chunks: Buffer[] = [];
    for (let offset = 0, turn = 0; offset < stream.length; turn += 1) {
      const end = offset + (lengths[turn % lengths.length] ?? 1);
      chunks.push(stream.subarray(offset, end));
      offset = end;
    }
    return chunks;
  });
}

/** Sends the chunks to a port of this machine, which may reset the connection. @returns after its end */
export function sendAll(port: number, chunks: readonly Uint8Array[]): Promise<void> {
  return new Promise((resolve) => {
    const peer = connect(port, '127.0.0.1');
    peer.on('error', () => undefined).on('close', () => resolve());
    peer.setNoDelay(true).resume();
    for (const chunk of chunks) peer.write(chunk);
    peer.end();
  });
}
