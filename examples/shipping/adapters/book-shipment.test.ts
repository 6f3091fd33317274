import { randomUUID } from 'node:crypto';
import { expect, it } from '@jest/globals';
import { defineHandler } from 'tristate-shop/participant';
import { checkParticipant } from '../../../tests/participant-check/check-participant.js';
import { bookShipment } from './book-shipment.js';

const ofAccount = {
  name: 'shipments-of-account',
  text: 'SELECT size, address, status FROM shipping.shipments WHERE account_id = $1 ORDER BY status',
};

it('books one shipment, however often and in whatever order the messages arrive', async () => {
  const check = checkParticipant({
    handler: defineHandler(bookShipment),
    migrations: 'examples/shipping/adapters/migrations',
    arrange(sql) {
      const accountId = randomUUID();
      const items = [{ sku: 'TEA', quantity: 2, priceMinor: 300 }];
      const payload = { accountId, items, totalMinor: 600, data: { address: '1 Main St' } };
      return { payload, observe: () => sql.run(ofAccount, [accountId]) };
    },
  });
  await expect(check).resolves.toBeUndefined();
});
