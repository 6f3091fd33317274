import { beforeEach, describe, expect, it } from '@jest/globals';
import { Metrics } from '../metrics/metrics.js';
import { Admission, calmMs } from './admission.js';

let sheds: boolean;
let nowMs: number;
let isCpuBusy: boolean;
let areOrdersOverloaded: boolean;
let admission: Admission;
let events: string[];
let planned: (() => void)[];

beforeEach(() => {
  [sheds, nowMs, isCpuBusy, areOrdersOverloaded, events, planned] = [true, 0, false, false, [], []];
  admission = new Admission({
    config: { enabled: true, ordersInFlight: 16, readsInFlight: 64 },
    orderDeadlineMs: 2_000,
    settings: {
      get sheds() {
        return sheds;
      },
    },
    metrics: new Metrics({ service: 'order', process: 'order-1' }),
    areOrdersOverloaded: () => areOrdersOverloaded,
    machine: { nowMs: () => nowMs, soon: (work) => planned.push(work), isCpuBusy: () => isCpuBusy },
  });
});

function enter(kind, count, mayBeStale = false) {
  const start = () => events.push(kind);
  const reject = () => events.push('rejected');
  return Array.from({ length: count }, () => admission.enter(kind, { mayBeStale, start, reject }));
}

/** Runs one turn of the event loop, and returns what has happened since the previous turn. */
function turn() {
  for (const work of planned.splice(0)) work();
  return events.splice(0);
}

function tickAfter(passedMs) {
  nowMs += passedMs;
  admission.tick(0);
  return turn();
}

const times = (count, event) => Array.from({ length: count }, () => event);

describe('the queues', () => {
  it('start all orders of a turn first, and then one batch of reads', () => {
    enter('read', 40);
    enter('order', 2);
    expect(turn()).toEqual([...times(2, 'order'), ...times(32, 'read')]);
    expect(turn()).toEqual(times(8, 'read'));
  });

  it('start nothing while connections are being accepted, but not for long', () => {
    enter('read', 10);
    admission.noteConnection();
    expect([turn().length, turn().length]).toEqual([0, 10]);
    enter('read', 10);
    admission.noteConnection();
    expect(tickAfter(50)).toHaveLength(10);
  });

  it('let a request above the limit wait for a place, and skip a request whose caller has left', () => {
    const tickets = enter('order', 18);
    turn();
    admission.release('order', tickets[16]);
    expect(turn()).toEqual([]);
    admission.release('order', tickets[0]);
    expect(turn()).toEqual(['order']);
    expect([tickets[16].startedAtMs, tickets[17].startedAtMs]).toEqual([undefined, 0]);
  });

  it('reject a request only when it would be late, and report the overload for a moment', () => {
    enter('order', 17);
    turn();
    expect([tickAfter(100), admission.isOverloaded]).toEqual([[], false]);
    expect([tickAfter(501), admission.isOverloaded]).toEqual([['rejected'], true]);
    tickAfter(calmMs);
    expect(admission.isOverloaded).toBe(false);
  });

  const complete = (count, tookMs) => {
    const tickets = enter('order', count);
    turn();
    nowMs += tookMs;
    for (const ticket of tickets) admission.release('order', ticket);
    return admission.isOverloaded;
  };

  it.each([
    ['one at a time on an idle CPU', 1, false, true],
    ['one at a time on a busy CPU', 1, true, true],
    ['several at a time on an idle CPU', 4, false, true],
    ['several at a time on a busy CPU without shedding', 4, true, false],
  ])('report no overload for slow orders that run %s', (_, count, isBusy, isShedding) => {
    [isCpuBusy, sheds] = [isBusy, isShedding];
    expect(Array.from({ length: 100 }, () => complete(count, 400))).not.toContain(true);
  });

  it('report no overload once requests are fast again, however few they are', () => {
    isCpuBusy = true;
    expect(complete(16, 7_000)).toBe(true);
    tickAfter(calmMs);
    expect(complete(1, 20)).toBe(false);
  });

  it('give an overdue read the chance of a stale response, without a place', () => {
    enter('read', 64);
    turn();
    turn();
    const [ticket] = enter('read', 1, true);
    expect([tickAfter(501), ticket.lateness]).toEqual([['read'], 'overdue']);
    admission.release('read', ticket);
    expect(admission.reads.inFlight).toBe(64);
  });

  it('have a bounded length', () => {
    enter('order', 16 * 32 + 1);
    expect(events).toEqual(['rejected']);
  });

  it('start everything at once without shedding', () => {
    sheds = false;
    const [ticket] = enter('read', 5_000);
    expect([tickAfter(5_000), ticket.lateness]).toEqual([times(5_000, 'read'), 'in-time']);
  });
});

describe('reads beside overloaded orders', () => {
  it.each([
    ['give way if the CPU is busy', true, 2],
    ['do not give way if the CPU has room', false, 20],
  ])('%s', (_, isBusy, started) => {
    [areOrdersOverloaded, isCpuBusy] = [true, isBusy];
    tickAfter(50);
    enter('read', 20);
    expect(turn()).toHaveLength(started);
  });
});

describe('an order', () => {
  it('keeps its place until its work has ended, also if it fails or its caller leaves', async () => {
    const [ticket] = enter('order', 1);
    turn();
    const placed = admission.order(ticket, () => Promise.reject(new Error('no database')));
    admission.release('order', ticket);
    expect(admission.orders.inFlight).toBe(1);
    await expect(placed).rejects.toThrow('no database');
    expect(admission.orders.inFlight).toBe(0);
  });

  it('does not begin after it has lost its place', async () => {
    const [ticket] = enter('order', 1);
    turn();
    admission.release('order', ticket);
    const placed = admission.order(ticket, async () => events.push('begun'));
    await expect(placed).rejects.toMatchObject({ code: 'overloaded', retryAfterMs: 1_000 });
    expect(events).toEqual([]);
  });
});

describe.each(['2pc', '3pc'])('orders under %s', (protocol) => {
  const place = (work, name) => admission.order(enter('order', 1)[0], work, name);

  /** Sends concurrent orders that take `tookMs`, and returns how many of them were accepted. */
  const send = async (count, tookMs, name = protocol) => {
    const orders = Array.from({ length: count }, () => place(async () => undefined, name));
    nowMs += tookMs;
    return (await Promise.allSettled(orders)).filter(({ status }) => status === 'fulfilled').length;
  };

  it('accepts two after eight missed deadlines, and more with each fast order', async () => {
    await send(8, 2_000);
    expect([await send(16, 2_000), await send(16, 10), await send(16, 10), await send(16, 10)]).toEqual([
      2, 2, 4, 8,
    ]);
  });

  it('keeps accepting orders while only some of them are blocked', async () => {
    await send(7, 2_000);
    await send(1, 10);
    await send(7, 2_000);
    expect(await send(16, 10)).toBe(16);
  });

  it('does not take a fast error for a recovery', async () => {
    await send(8, 2_000);
    await expect(place(() => Promise.reject(new Error('down')), protocol)).rejects.toThrow('down');
    expect(await send(16, 10)).toBe(2);
  });

  it('limits neither sagas, nor a shop without shedding, nor orders after a rest', async () => {
    await send(8, 2_000);
    expect(await send(16, 10, 'saga')).toBe(16);
    sheds = false;
    expect(await send(16, 2_000)).toBe(16);
    sheds = true;
    nowMs += 4_000;
    expect(await send(16, 10)).toBe(16);
  });
});
