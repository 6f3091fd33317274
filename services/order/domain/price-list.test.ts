import { beforeEach, describe, expect, it } from '@jest/globals';
import { Problem } from '#contract/errors/problem.js';
import { PriceList } from './price-list.js';

describe('the price list', () => {
  let prices: Map<string, number>;
  let asked: string[][];
  let fault: Error | undefined;
  let nowMs: number;
  let list: PriceList;

  beforeEach(() => {
    prices = new Map([
      ['MUG', 990],
      ['LAMP', 5_990],
    ]);
    asked = [];
    fault = undefined;
    nowMs = 1_000_000;
    const quote = async (skus: readonly string[]): Promise<ReadonlyMap<string, number>> => {
      asked.push([...skus]);
      if (fault !== undefined) throw fault;
      return new Map([...prices].filter(([sku]) => skus.includes(sku)));
    };
    list = new PriceList({ quote }, () => nowMs);
  });

  const quote = (...skus: string[]): ReturnType<PriceList['quote']> => list.quote(skus, nowMs + 1_000);
  const down = (): void => {
    fault = new Problem('upstream-unavailable');
  };

  describe('with concurrent orders for expired prices', () => {
    beforeEach(async () => {
      await quote('MUG', 'LAMP');
      nowMs += 30_000;
      prices.set('LAMP', 1);
      asked = [];
    });

    it('makes one call, and gives each order the new price', async () => {
      const [, second] = await Promise.all([quote('MUG'), quote('LAMP'), quote('MUG')]);
      expect(second).toEqual(new Map([['LAMP', 1]]));
      expect(asked).toEqual([['MUG', 'LAMP']]);
    });

    it('lets no order wait for a call with a later deadline', async () => {
      await Promise.all([quote('MUG'), list.quote(['LAMP'], nowMs + 10)]);
      expect(asked).toEqual([['MUG', 'LAMP'], ['LAMP']]);
    });

    it('does not pass on the failure of the shared call', async () => {
      fault = new Error('broken');
      const first = quote('MUG').catch(String);
      fault = undefined;
      expect(await quote('LAMP')).toEqual(new Map([['LAMP', 1]]));
      expect(await first).toBe('Error: broken');
    });
  });

  it('requests prices that are unknown or older than 30 s', async () => {
    expect(await quote('MUG')).toEqual(new Map([['MUG', 990]]));
    nowMs += 29_999;
    expect(await quote('MUG', 'LAMP')).toEqual(
      new Map([
        ['MUG', 990],
        ['LAMP', 5_990],
      ]),
    );
    nowMs += 1;
    await quote('MUG', 'LAMP');
    expect(asked).toEqual([['MUG'], ['LAMP'], ['MUG']]);
  });

  it('renews aging prices together with an expired one', async () => {
    await quote('MUG');
    nowMs += 10_000;
    await quote('LAMP');
    nowMs += 20_000;
    await quote('MUG');
    nowMs += 20_000;
    await quote('LAMP');
    expect(asked).toEqual([['MUG'], ['LAMP'], ['MUG', 'LAMP']]);
  });

  it('requests a price again after its rejection', async () => {
    await quote('MUG');
    prices.set('MUG', 1_090);
    expect(await quote('MUG')).toEqual(new Map([['MUG', 990]]));
    list.forget(['MUG']);
    expect(await quote('MUG')).toEqual(new Map([['MUG', 1_090]]));
  });

  it('reports a product as unknown, and requests it again later', async () => {
    expect(await quote('NEW')).toEqual(new Map([['NEW', undefined]]));
    prices.set('NEW', 1);
    nowMs += 1_000;
    expect(await quote('NEW')).toEqual(new Map([['NEW', 1]]));
  });

  it('returns old prices while the inventory service is unavailable', async () => {
    await quote('MUG');
    down();
    nowMs += 60_000;
    expect(await quote('MUG')).toEqual(new Map([['MUG', 990]]));
  });

  it('returns no price while the inventory service is unavailable, if it has none', async () => {
    await quote('MUG', 'NEW');
    down();
    nowMs += 60_000;
    expect(await quote('MUG', 'LAMP')).toBe('unavailable');
    expect(await quote('NEW')).toBe('unavailable');
  });

  it('does not hide other errors', async () => {
    fault = new Error('a bug');
    await expect(quote('MUG')).rejects.toThrow('a bug');
  });

  it('finds a product directly after it was added', async () => {
    expect(await quote('NEW')).toEqual(new Map([['NEW', undefined]]));
    prices.set('NEW', 5);
    expect(await quote('NEW')).toEqual(new Map([['NEW', 5]]));
  });

  it('keeps a price that another order forgets during the call', async () => {
    await quote('MUG');
    const quoted = quote('MUG', 'LAMP');
    list.forget(['MUG']);
    expect(await quoted).toEqual(new Map([...prices].filter(([sku]) => sku === 'MUG' || sku === 'LAMP')));
  });

  it('evicts the oldest price above 10,000', async () => {
    const fillers = Array.from({ length: 9_999 }, (_, i) => `FILL-${i}`);
    for (const sku of fillers) prices.set(sku, 1);
    await quote('MUG');
    await quote(...fillers);
    await quote('LAMP');
    asked = [];
    await quote('FILL-0', 'LAMP');
    expect(asked).toEqual([]);
    await quote('MUG');
    expect(asked).toEqual([['MUG']]);
  });
});
