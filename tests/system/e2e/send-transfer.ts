import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import type { Answer, ShopClient } from './shop-client.js';
import { waitUntil } from './wait-until.js';

/** Like those of shop-client.ts, it duplicates the contract package on purpose. */
export const transferSchema = z.strictObject({
  id: z.uuid(),
  status: z.enum(['CONFIRMED', 'REJECTED', 'PENDING']),
  protocol: z.string(),
  fromAccountId: z.uuid(),
  toAccountId: z.uuid(),
  amountMinor: z.int().positive(),
  code: z.string().optional(),
  createdAt: z.iso.datetime(),
});

const FINAL_DEADLINE_MS = 20_000;

export function postTransfer(sender: ShopClient, body: object, key: string = randomUUID()): Promise<Answer> {
  return sender.call('POST', '/api/transfers', { body, headers: { 'idempotency-key': key } });
}

/** Repeats the request while its outcome is unknown. */
export function sendTransfer(sender: ShopClient, body: object, key: string = randomUUID()): Promise<Answer> {
  return waitUntil('the outcome of a transfer', FINAL_DEADLINE_MS, async () => {
    const answer = await postTransfer(sender, body, key);
    return answer.status === 202 ? undefined : answer;
  });
}
