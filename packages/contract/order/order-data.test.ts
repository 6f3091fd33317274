import { describe, expect, it } from '@jest/globals';
import { z } from 'zod';
import { addedBranchesOf } from '../declarations.js';
import { orderAction, toSentPayload } from './order-action.js';
import { maxDataBytes, maxDataDepth, orderDataSchema } from './order-data.js';

const nested = (levels: number): string => '['.repeat(levels) + ']'.repeat(levels);
const parse = (json: string) => orderDataSchema.safeParse(JSON.parse(`{"shipping": ${json}}`));

describe('the data of an order', () => {
  it.each([
    ['U+0000', String.raw`{"a": ["\u0000"]}`, 'shipping.a.0'],
    ['a lone surrogate', String.raw`"\ud83d"`, 'shipping'],
    ['U+0000 in a key', String.raw`{"a": {"\u0000": 1}}`, 'shipping.a'],
    ['an infinite number', '{"a": 1e999}', 'shipping.a'],
    ['too many bytes', `"${'路'.repeat(maxDataBytes / 2)}"`, 'shipping'],
    ['one level too many', nested(maxDataDepth + 1), 'shipping'],
    ['as many levels as a body has room for', nested(30_000), 'shipping'],
  ])('is refused with %s', (_, json, field) => {
    expect(parse(json).error?.issues.map(({ path }) => path.join('.'))).toEqual([field]);
  });

  it('may reach the limits, and have any other text', () => {
    const accepted = [
      `"${'a'.repeat(maxDataBytes - 2)}"`,
      nested(maxDataDepth),
      String.raw`"😀 \\u0000 '; --"`,
    ];
    expect(accepted.map((json) => parse(json).data?.['shipping'])).toEqual(
      accepted.map((json) => JSON.parse(json)),
    );
  });
});

describe('the action of an added service', () => {
  const order = { accountId: '01a283f5-70f9-751b-8a5f-5bb268b0f9df', items: [], totalMinor: 0 };
  const { payload } = orderAction('coupons', 'redeem', z.string().toUpperCase());

  it('gives the handler its parsed data, as sent and as stored, and no data if the order has none', () => {
    const parsed = payload.parse(toSentPayload(order, 'a'));
    expect(parsed).toEqual({ ...order, data: 'A' });
    expect(payload.parse(parsed)).toEqual(parsed);
    expect(JSON.stringify(payload.parse(toSentPayload(order, undefined)))).toBe(JSON.stringify(order));
  });

  it('refuses data without a schema', () => {
    const { error } = orderAction('coupons', 'redeem').payload.safeParse(toSentPayload(order, 'a'));
    expect(error?.issues).toMatchObject([{ path: ['data'], message: 'this service takes no data' }]);
  });
});

it('added branches run by their position, and then alphabetically', () => {
  const at = (orderBranchPosition?: number) => ({ orderBranch: 'act', orderBranchPosition });
  const declarations = { d: at(), a: at(10), b: at(2), c: at(0), e: at(-1), f: {} };
  expect(Object.keys(addedBranchesOf(declarations) ?? {})).toEqual(['e', 'c', 'd', 'b', 'a']);
});
