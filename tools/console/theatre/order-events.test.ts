import { describe, expect, it } from '@jest/globals';
import type { ControlClient, RecordedTransaction } from '#client/control-client.js';
import { Failure } from '#client/failure.js';
import { stories } from '#protocols/trace/stories-for-test.js';
import { OrderEvents } from './order-events.js';

const gid = '01a283f5-70f9-751b-8a5f-5bb268b0f9df';
const events = stories['2pc-all-vote-yes']?.().events ?? [];

/** A control plane that gives these responses, one after another. */
function newReader(answers: Array<Partial<RecordedTransaction> | Failure>) {
  const clock = { nowMs: 0, reads: 0 };
  const transaction = (): Promise<RecordedTransaction> => {
    clock.reads += 1;
    const answer = answers.shift() ?? new Failure('no response');
    if (answer instanceof Failure) return Promise.reject(answer);
    return Promise.resolve({ gid, events: [], log: [], missing: [], ...answer });
  };
  const control = { transaction } as unknown as ControlClient;
  return { clock, reader: new OrderEvents({ control }, () => clock.nowMs) };
}

describe('events of an order', () => {
  it('are read once for all pages that follow the order', async () => {
    const { clock, reader } = newReader([{ events }, { events }]);
    const read = await Promise.all([reader.read(gid), reader.read(gid), reader.read(gid)]);
    expect(read.map((order) => order.events.length)).toEqual(Array(3).fill(events.length));
    expect(clock.reads).toBe(1);
    clock.nowMs += 250;
    await reader.read(gid);
    expect(clock.reads).toBe(2);
  });

  it('remain when a process stops, or the whole shop', async () => {
    const { clock, reader } = newReader([
      { events, outcome: 'committed' },
      { events: events.filter(({ process }) => process !== 'inventory-1') },
    ]);
    await reader.read(gid);
    clock.nowMs += 250;
    expect((await reader.read(gid)).events).toHaveLength(events.length);
    clock.nowMs += 250;
    expect(await reader.read(gid)).toMatchObject({ isCopy: true, events: { length: events.length } });
  });

  it('are unknown, or not available', async () => {
    const { clock, reader } = newReader([
      new Failure('404', { code: 'unknown-transaction' }),
      { events: [], outcome: 'committed' },
      new Failure('503'),
    ]);
    for (const _ of ['never seen', 'only in the log']) {
      await expect(reader.read(gid)).rejects.toMatchObject({ code: 'unknown-order' });
      clock.nowMs += 250;
    }
    clock.nowMs += 250;
    await expect(reader.read(gid)).rejects.toMatchObject({ code: 'shop-unavailable' });
  });
});
