import { expect, it } from '@jest/globals';
import { openStateFolder } from '#launcher/state-folder.js';
import { newTempFolder } from '../../tests/run/temp-folder.js';
import { FoundShop } from './find-shop.js';
import { openCustomer } from './open-customer.js';

it.each([undefined, 'bob'])('asks to wait if the user %s is needed during the first start', async (owner) => {
  const launched = { state: openStateFolder(newTempFolder(), []), run: { phase: 'starting' } };
  const shop = new FoundShop('http://localhost:1', 'token', launched);
  await expect(openCustomer(shop, owner, 1_000)).rejects.toThrow(
    'no users until its first start is complete',
  );
});
