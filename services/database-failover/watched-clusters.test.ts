import { describe, expect, it } from '@jest/globals';
import { memberName } from '#contract/database/cluster-names.js';
import { WatchedClusters } from './watched-clusters.js';

const watching = (...names: string[]) =>
  new WatchedClusters(
    names.map((name) => ({ name, operator: { show: () => ({ members: [{ name: memberName(name, 1) }] }) } })),
  );

describe('the cluster of a request', () => {
  const several = watching('shop-account', 'shop-order-1');

  it('is found by its name, its short name, or a member', () => {
    const found = [
      several.one('shop_order_1'),
      several.one('order-1'),
      several.one(undefined, 'shop-order-1-postgres-2'),
    ];
    expect(found.map(({ name }) => name)).toEqual(['shop-order-1', 'shop-order-1', 'shop-order-1']);
  });

  it('needs no name if it is the only one', () => {
    expect(watching('').one(undefined).name).toBe('');
  });

  it('is never guessed', () => {
    expect(() => several.one(undefined)).toThrow('The clusters are account, order-1.');
    expect(() => several.oneOrAll('order')).toThrow('The cluster order does not exist');
    expect(() => several.one(undefined, 'postgres-2')).toThrow('The servers are shop-account-postgres-1,');
    expect(() => watching('').one('account')).toThrow('All databases share one cluster');
  });
});
