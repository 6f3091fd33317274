import { describe, expect, it } from '@jest/globals';
import { SimulatedShop } from './simulated-shop-for-test.js';

const machines = [0.1, 0.1, 1, 1, 10].map((speed, index) => ({ speed, seed: index + 1 }));
const rush = { order: { rate: 1.5 }, read: { rate: 1.2 } };

it('a shop without shedding collapses in the rush', () => {
  const shop = Object.assign(new SimulatedShop(1, 1), { sheds: false });
  shop.run(3, rush);
  expect(shop.run(2, rush).order.goodput).toBeLessThan(0.05);
});

describe.each(machines)('admission on a machine of speed $speed, with seed $seed', ({ speed, seed }) => {
  const newShop = () => new SimulatedShop(seed, speed);
  /** The clients that such a machine answers within 240 ms. */
  const patientReaders = Math.min(2_000, 600 * speed);

  it('rejects no read of many clients that it can answer in time', () => {
    const { read } = newShop().run(5, { read: { clients: patientReaders } });
    expect(read.rejected).toBe(0);
    expect(read.goodput).toBeGreaterThan(0.95);
  });

  it('keeps most of its throughput with more clients than it can answer in time', () => {
    const shop = newShop();
    const demands = { read: { clients: Math.min(3_000, 2_500 * speed) } };
    shop.run(3, demands);
    expect(shop.run(5, demands).read.goodput).toBeGreaterThan(0.85);
  });

  it('confirms light orders in time beside a sudden flood, and gives the reads the rest', () => {
    const shop = newShop();
    shop.run(1, { order: { rate: 0.3 } });
    const { order, read } = shop.run(8, { order: { rate: 0.3 }, read: { clients: patientReaders } });
    expect(order.inTime).toBeGreaterThan(0.99);
    expect(read.goodput).toBeGreaterThan(0.6);
  });

  it('gives orders more than their fair share of the CPU, and the reads most of the rest', () => {
    const shop = newShop();
    const demands = { order: { rate: 0.7 }, read: { clients: patientReaders } };
    shop.run(4, demands);
    const { order, read } = shop.run(15, demands);
    expect(order.inTime).toBeGreaterThan(0.9);
    expect(read.goodput).toBeGreaterThan(0.15);
  });

  it('keeps most orders in a rush, although no front door takes over the rejections', () => {
    const shop = newShop();
    // The slow machine must first lower its limit of orders in flight.
    shop.run(speed < 1 ? 8 : 3, rush);
    expect(shop.run(5, rush).order.goodput).toBeGreaterThan(speed < 1 ? 0.6 : 0.75);
  });

  it('rejects no read while the orders wait for a slow service', () => {
    const order = { clients: 200, remoteMs: 700 };
    const shop = newShop();
    // Fewer orders on the slow machine, so that its CPU has room too.
    const { read } = shop.run(8, {
      order: speed < 1 ? { ...order, clients: 12 } : order,
      read: { rate: 0.3 },
    });
    expect(read.rejected).toBe(0);
    expect(read.inTime).toBe(1);
  });

  it('forgets a rush within seconds, while requests go on', () => {
    const shop = newShop();
    shop.run(5, rush);
    const calm = { order: { rate: 0.2 }, read: { rate: 0.5 } };
    shop.run(10, calm);
    const { order, read } = shop.run(2, calm);
    expect([order.inTime, read.inTime]).toEqual([1, 1]);
    expect(Object.values(shop.instances).map(({ admission }) => admission.isOverloaded)).toEqual([
      false,
      false,
    ]);
  });
});
