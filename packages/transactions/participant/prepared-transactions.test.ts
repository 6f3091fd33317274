import { expect, it } from '@jest/globals';
import { PreparedTransactions } from './prepared-transactions.js';

const [busy, missing] = ['55000', '42704'];

/** `PreparedTransactions` on a fake database that fails with these SQL states, one for each command, then succeeds. */
function newTransactions(codes) {
  const command = async () => {
    const code = codes.shift();
    if (code !== undefined) throw Object.assign(new Error(code), { code });
  };
  return new PreparedTransactions({ command }, { after: (_ms, run) => run() });
}

it.each(['commit', 'rollback'])('%s waits while another connection ends the transaction', async (end) => {
  expect(await newTransactions([busy, busy, missing])[end]('name')).toBe(false);
  expect(await newTransactions([busy])[end]('name')).toBe(true);
  await expect(newTransactions(Array(5).fill(busy))[end]('name')).rejects.toMatchObject({ code: busy });
  await expect(newTransactions(['57P01'])[end]('name')).rejects.toMatchObject({ code: '57P01' });
});
