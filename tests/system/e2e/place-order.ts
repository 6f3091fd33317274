import { randomUUID } from 'node:crypto';
import { type Answer, type Customer, type Order, orderSchema } from './shop-client.js';
import { waitUntil } from './wait-until.js';

const FINAL_DEADLINE_MS = 20_000;

/**
 * Places an order and waits for its outcome. On a busy machine the shop may respond 202 PENDING first; a
 * retry of the request then returns the outcome.
 */
export async function placeOrder(
  customer: Customer,
  order: { items: unknown; protocol?: string },
  idempotencyKey: string = randomUUID(),
): Promise<Answer> {
  let last: Answer | undefined;
  return waitUntil(
    'a final answer',
    FINAL_DEADLINE_MS,
    async () => {
      last = await customer.postOrder(order, idempotencyKey);
      return last.status === 202 ? undefined : last;
    },
    () => `The last answer was ${last?.status} ${last?.text}`,
  );
}

/** Reads the order from the Location of a response, until it is final. */
export async function finalOrder(customer: Customer, answer: Answer): Promise<Order> {
  const location = answer.headers.get('location');
  if (location === null) throw new Error(`the answer has no Location: ${answer.status} ${answer.text}`);
  let last: Order | undefined;
  return waitUntil(
    `a final state of ${location}`,
    FINAL_DEADLINE_MS,
    async () => {
      last = orderSchema.parse((await customer.get(location)).body);
      return last.status === 'PENDING' ? undefined : last;
    },
    () => `It is ${last?.status}`,
  );
}
