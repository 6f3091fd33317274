import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { ChannelForTest } from './channel-for-test.js';
import { Frames } from './frames.js';
import type { Handler } from './handler.js';

function newFrames(maxFrameBytes: number) {
  const frames: string[] = [];
  const errors: string[] = [];
  const reader: Handler = {
    read: (_context, message) => void frames.push(String(message)),
    closed: (_context, error) => void errors.push(String(error?.message)),
  };
  return { frames, errors, peer: new ChannelForTest([new Frames(maxFrameBytes), reader]) };
}

test('messages arrive whole, however the stream is cut', async () => {
  const message = fc.string({ unit: 'grapheme-ascii', maxLength: 50 });
  await fc.assert(
    fc.property(fc.array(message), fc.array(fc.integer({ min: 1, max: 90 })), async (messages, cuts) => {
      const sender = newFrames(100).peer;
      for (const text of messages) sender.channel.write(Buffer.from(text));
      await new Promise<void>((resolve) => process.nextTick(resolve));
      const stream = Buffer.concat(sender.written);
      const { frames, peer } = newFrames(100);
      for (let offset = 0, turn = 0; offset < stream.length; turn += 1) {
        const length = cuts[turn % cuts.length] ?? 1;
        peer.receive(stream.subarray(offset, offset + length));
        offset += length;
      }
      expect(frames).toEqual(messages);
    }),
  );
});

test('a long message grows with the bytes that arrive', () => {
  const { frames, peer } = newFrames(1_000_000);
  peer.receive(Buffer.from([0, 3, 13, 64]));
  for (let part = 0; part < 20; part += 1) peer.receive('x'.repeat(10_000));
  expect(frames).toEqual(['x'.repeat(200_000)]);
});

test.each([101, 2_000_000_000])('a frame of %i bytes ends its connection', (length) => {
  const { frames, errors, peer } = newFrames(100);
  const head = Buffer.alloc(4);
  head.writeUInt32BE(length);
  peer.receive(Buffer.concat([Buffer.from([0, 0, 0, 2]), Buffer.from('ok'), head, Buffer.alloc(200)]));
  expect(frames).toEqual(['ok']);
  expect(errors).toEqual([`A frame of ${length} bytes exceeds the limit of 100`]);
});
