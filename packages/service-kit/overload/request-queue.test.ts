import { expect, it } from '@jest/globals';
import { RequestQueue } from './request-queue.js';

it.each([true, false])(
  'a flood of requests with isLarge=%s leaves the others every second start',
  (ofFlood) => {
    const queue = new RequestQueue({
      maxInFlight: 96,
      inTimeMs: 500,
      sheds: () => true,
      isCpuBusy: () => true,
    });
    const fates: string[] = [];
    const add = (name: string, isLarge: boolean, nowMs: number): void =>
      void queue.add(
        {
          mayBeStale: false,
          isLarge,
          start: () => fates.push(name),
          reject: () => fates.push(`rejected ${name}`),
        },
        nowMs,
      );
    for (let count = 0; count < 100; count += 1) add('flood', ofFlood, 0);
    for (let count = 0; count < 3; count += 1) add('other', !ofFlood, 400);

    for (let tick = 0; tick < 4; tick += 1) queue.advance(400, 1);
    expect(fates.splice(0).sort()).toEqual(['flood', 'flood', 'other', 'other']);
    queue.advance(600, 0);
    expect(fates).toEqual(Array.from({ length: 98 }, () => 'rejected flood'));
    expect(queue.waiting).toBe(1);
  },
);
