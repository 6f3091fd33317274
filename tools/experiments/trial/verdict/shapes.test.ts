import { expect, test } from '@jest/globals';
import { Shapes } from './shapes.js';

const stable = { service: 'order', version: '1', isCanary: false, isNew: false };
const next = { ...stable, version: '2', isNew: true };
const order = { status: 'CONFIRMED', totalMinor: 5, items: [{ sku: 'mug' }] };
const rejected = { status: 'REJECTED', code: 'out-of-stock', totalMinor: null };

test.each([
  ['a nested new field', { ...order, items: [{ sku: 'mug', cost: 1 }] }, ['adds the field “items[].cost”']],
  ['a lost field', { status: 'CONFIRMED', items: [] }, ['omits the field “totalMinor”']],
  ['another type', { ...order, totalMinor: '5' }, ['changes “totalMinor” from number to string']],
  ['other values', { ...order, totalMinor: null, items: [] }, []],
  ['an order in a state that the old version never showed', rejected, []],
])('%s', (_, body, changes) => {
  const shapes = new Shapes();
  for (const route of ['POST /api/orders', 'GET /api/orders/{id}']) {
    shapes.note({ route, status: 200, version: stable }, order);
    shapes.note({ route, status: 200, version: next }, body);
  }
  expect(shapes.listChanges()).toEqual(
    changes.map((change) => `order 2 ${change} on GET /api/orders/{id}, POST /api/orders`),
  );
});
