// Runs the capacity search against a simulated queue whose speed varies, like the speed of a shop on a virtual machine.
import { expect, test } from '@jest/globals';
import { boundsOf, judgeProbe, nextRate, rangeOf } from './capacity-search.js';
import { newCounts } from './load-result.js';
import { median } from './median.js';
import { uniform } from './schedule/request-mix.js';

const probeSeconds = 3;

/** One server that handles `speed` requests per second on average, and rejects a request if `limit` others wait. */
function newShop({ speed, noise, limit }, seed) {
  let draws = 0;
  const random = () => uniform(seed, draws++, 0);
  const normal = () => Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random());
  let drift = normal();
  // A slow second tends to be followed by another slow second.
  const nextSpeed = () => speed * Math.exp(noise * (drift = 0.8 * drift + 0.6 * normal()));
  const probe = (rate) => {
    const total = newCounts();
    let ends = [];
    const seconds = Array.from({ length: probeSeconds }, (_, second) => {
      const counts = newCounts();
      const meanMs = 1_000 / nextSpeed();
      for (let index = 0; index < rate; index++) {
        const dueMs = 1_000 * (second + index / rate);
        ends = ends.filter((endMs) => endMs > dueMs);
        const endMs = (ends.at(-1) ?? dueMs) - meanMs * Math.log(1 - random());
        const isAdmitted = ends.length < limit;
        if (isAdmitted) ends.push(endMs);
        for (const one of [counts, total]) {
          one.due += 1;
          if (isAdmitted) one.latency.record(1_000 * (endMs - dueMs));
          else one.errors.rejected = (one.errors.rejected ?? 0) + 1;
          if (isAdmitted && endMs < 1_000 * probeSeconds) one.inTime += 1;
        }
      }
      return counts;
    });
    const rates = { answered: total.inTime / probeSeconds };
    return judgeProbe(rate, { total, seconds, rates, orders: { pending: 0 } }, 500);
  };
  return { probe, nextSpeed };
}

function search(shop, estimateShare) {
  const estimate = estimateShare * shop.nextSpeed();
  const probes = [];
  for (let rate; (rate = nextRate(estimate, probes, 20_000)) !== undefined;) probes.push(shop.probe(rate));
  return { rate: boundsOf(probes).served.rate, ...rangeOf(probes), probes: probes.length };
}

test.each([
  ['queues', { speed: 250, noise: 0.07, limit: Infinity }, 0.95, 4],
  ['sheds load', { speed: 250, noise: 0.07, limit: 32 }, 0.95, 4],
  ['is much slower than estimated', { speed: 250, noise: 0.07, limit: 32 }, 1.6, 7],
])(
  'three searches overlap in narrow ranges, in a noisy shop that %s',
  (_, model, estimateShare, maxProbes) => {
    const triples = Array.from({ length: 30 }, (_, seed) => {
      const shop = newShop(model, seed);
      return [1, 2, 3].map(() => search(shop, estimateShare));
    });
    const overlapping = triples.filter(
      (found) => Math.max(...found.map(({ min }) => min)) <= Math.min(...found.map(({ max }) => max)),
    );
    const all = triples.flat();
    expect(all.filter(({ min, rate, max }) => min > rate || rate >= max)).toEqual([]);
    expect(overlapping.length).toBeGreaterThanOrEqual(0.9 * triples.length);
    expect(median(all.map(({ min, max }) => max / min))).toBeLessThanOrEqual(1.35);
    expect(median(all.map(({ probes }) => probes))).toBeLessThanOrEqual(maxProbes);
  },
);
