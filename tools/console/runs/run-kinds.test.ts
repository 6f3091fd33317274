import { expect, test } from '@jest/globals';
import type { RunKind } from '#contract/console/run-kinds.js';
import { RunningShop } from '../shop/running-shop.js';
import { RunKinds } from './run-kinds.js';

test('the labs are read again after a minute, and stay if that fails', async () => {
  let nowMs = 0;
  /** The next output of the command line; undefined: it fails. */
  let output: string | undefined;
  const read = (): Promise<string> =>
    output === undefined ? Promise.reject(new Error('no shop')) : Promise.resolve(output);
  const shop = new RunningShop('http://127.0.0.1:1', '');
  const kinds = new RunKinds({ isInstalled: true, read }, shop, () => nowMs);
  const list = (missing: string): string => JSON.stringify([{ id: 'cap', missing: [missing] }]);
  const missing = async (): Promise<unknown> => (await kinds.read()).flatMap((kind: RunKind) => kind.missing);

  await expect(kinds.read()).rejects.toMatchObject({ code: 'shop-unavailable' });
  output = list('replicas');
  expect(await missing()).toEqual(['replicas']);
  output = list('signals');
  expect(await missing()).toEqual(['replicas']);
  nowMs = 60_000;
  expect(await missing()).toEqual(['signals']);
  nowMs = 120_000;
  output = undefined;
  expect(await missing()).toEqual(['signals']);
  output = list('shop');
  expect(await missing()).toEqual(['shop']);
});
