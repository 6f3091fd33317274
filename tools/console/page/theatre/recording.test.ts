import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { seededRandom } from '#protocols/seeded-random.js';
import { stories } from '#protocols/trace/stories-for-test.js';
import { pictureOf } from './picture.js';
import { Damaged } from './packed-events.js';
import {
  packRecording,
  readRecording,
  unpackRecording,
  writeRecording,
  type Recording,
} from './recording.js';

const gid = '01a283f5-70f9-751b-8a5f-5bb268b0f9df';

function recordingOf(name: string): Recording {
  const events = (stories[name]?.().events ?? []).map((event) => ({ ...event, gid }));
  return { gid, protocol: '2pc', outcome: 'committed', waitedMs: 1_604, events };
}

describe('an order in an address', () => {
  it.each(Object.keys(stories))('has all events again: %s', async (name) => {
    const order = recordingOf(name);
    const read = await readRecording(await writeRecording(order));
    expect(read).toEqual({ ...order, events: [...order.events].sort((a, b) => a.atUs - b.atUs) });
  });

  it('fits into a QR code, and needs no escape', async () => {
    const written = await writeRecording(recordingOf('2pc-coordinator-crashes-after-the-decision'));
    expect(written).toMatch(/^[\w-]+$/);
    expect(written.length).toBeLessThan(1_000);
  });

  it('is not read if a character was changed, or a part is missing', async () => {
    const written = await writeRecording(recordingOf('saga-compensates'));
    for (let place = 0; place < written.length; place += 29) {
      const other = written[place] === 'A' ? 'B' : 'A';
      const changed = written.slice(0, place) + other + written.slice(place + 1);
      expect(await readRecording(changed)).toBeUndefined();
      expect(await readRecording(written.slice(0, place))).toBeUndefined();
    }
  });

  it('is not read from other text', async () => {
    for (const other of ['', 'hello', '!?', '中文', 'x'.repeat(5_000)])
      expect(await readRecording(other)).toBeUndefined();
  });

  it('can have any content with a correct checksum, and is then drawn or rejected', () => {
    const random = seededRandom(1);
    let rejected = 0;
    for (let round = 0; round < 400; round += 1) {
      const content = structuredClone(packRecording(recordingOf('3pc-diverges')));
      damage(content, random);
      try {
        const { events } = unpackRecording(content);
        expect(pictureOf(events).steps.length).toBeLessThanOrEqual(events.length);
      } catch (error) {
        expect(error).toBeInstanceOf(Damaged);
        rejected += 1;
      }
    }
    expect(rejected).toBeGreaterThan(20);
    expect(rejected).toBeLessThan(380);
  });

  it('the recorded orders of the page can be read', async () => {
    const file = '../../../../../tools/console/page/recorded/orders.json';
    const recorded = JSON.parse(readFileSync(path.resolve(import.meta.dirname, file), 'utf8')) as object;
    for (const written of Object.values(recorded) as string[]) {
      const order = await readRecording(written);
      expect(order?.events.some(({ what }) => what.kind === 'ended')).toBe(true);
    }
  });

  it('is not unpacked beyond a limit', async () => {
    expect(await readRecording(await deflated(`[1,"${' '.repeat(5_000_000)}"]`))).toBeUndefined();
  });
});

async function deflated(text: string): Promise<string> {
  const stream = new Blob([text]).stream().pipeThrough(new CompressionStream('deflate'));
  return Buffer.from(await new Response(stream).arrayBuffer()).toString('base64url');
}

/** Replaces one value at a random depth. */
function damage(values: unknown[], random: () => number): void {
  const place = Math.floor(random() * values.length);
  const value = values[place];
  if (Array.isArray(value) && value.length > 0 && random() < 0.9) return damage(value, random);
  const others = [null, -1, 0, 3, 1e300, 'x', [], {}, true, -3, 99];
  values[place] = others[Math.floor(random() * others.length)];
}
