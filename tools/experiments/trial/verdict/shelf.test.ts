import { expect, test } from '@jest/globals';
import { Shelf } from './shelf.js';

const mug = { sku: 'MUG', name: 'Mug', priceMinor: 100, available: 900_000, servedBy: 'inventory-1' };

/** Reads and buys the mug 100 times. Returns the shelf, and whether it has reported a wrong price at any time. */
function buyRepeatedly({ shownAt = () => 100, chargedAt = () => 100, mayBeStale = false }) {
  const shelf = new Shelf([mug]);
  const found = Array.from({ length: 100 }, (_, turn) => {
    shelf.note({ ...mug, priceMinor: shownAt(turn) }, turn, mayBeStale);
    shelf.charge({ id: `order-${turn}`, items: [{ sku: 'MUG', priceMinor: chargedAt(turn) }] }, turn);
    return shelf.findWrongPrice();
  });
  return { isWrong: found.some(Boolean), changingSkus: shelf.changingSkus };
}

const halfWrong = (turn) => 100 + (turn % 2);

test.each([
  ['a steady price', false, [], {}],
  ['a price that is wrong in half of the reads', true, [], { shownAt: halfWrong }],
  ['a price that is wrong in half of the orders', true, [], { chargedAt: halfWrong }],
  ['a price that is wrong in all reads', true, [], { shownAt: () => 90 }],
  ['a changing price', false, ['MUG'], { shownAt: (turn) => turn - (turn % 2), chargedAt: (turn) => turn }],
  ['a cache with the price from before the command', false, [], { chargedAt: () => 90, mayBeStale: true }],
])('%s is wrong: %s', (_, isWrong, changingSkus, shop) => {
  expect(buyRepeatedly(shop)).toEqual({ isWrong, changingSkus });
});

test.each([
  ['other customers', false, () => ({ available: 5 })],
  ['occasional returns', false, (turn) => (turn % 10 === 0 ? { available: 999_999 } : {})],
  ['stock that never falls', true, () => ({ available: mug.available })],
  [
    'an instance with other stock',
    true,
    (turn) => (turn % 10 === 0 ? { available: 999_999, servedBy: 'canary' } : {}),
  ],
])('the shelf with %s reports a difference: %s', (_, isWrong, changeAt) => {
  const shelf = new Shelf([]);
  const found = Array.from({ length: 100 }, (_, turn) =>
    shelf.compareStock(mug, 1, { ...mug, available: mug.available - 1, ...changeAt(turn) }),
  );
  expect(found.some(Boolean)).toBe(isWrong);
});
