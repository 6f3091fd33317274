import { randomUUID } from 'node:crypto';
import type { z } from 'zod';
import { postTransfer, transferSchema } from '../e2e/send-transfer.js';
import type { Customer } from '../e2e/shop-client.js';
import { waitUntil } from '../e2e/wait-until.js';
import type { Balances } from './order-stream.js';

type Transfer = z.infer<typeof transferSchema>;

interface Attempt {
  readonly sender: Customer;
  readonly body: object;
  readonly key: string;
  /** Undefined until a response has named the transfer. */
  location: string | undefined;
}

/** More than the poor customer has, so that some transfers are rejected. */
const amountMinor = 100;

/** Like `OrderStream`. Pairs of customers send to each other, so that opposite transfers meet. */
export class TransferStream {
  private readonly attempts: Attempt[] = [];
  private readonly customers: Customer[];

  constructor(
    private readonly balancesBefore: Balances,
    private readonly protocol: string,
    private readonly finalDeadlineMs: number,
  ) {
    this.customers = [...balancesBefore.keys()];
  }

  async place(count: number, onPlaced: (placed: number) => void): Promise<void> {
    const { customers, attempts, protocol } = this;
    let placed = 0;
    const worker = async (sender: Customer, index: number): Promise<void> => {
      const isPoor = (customer: Customer): boolean => (this.balancesBefore.get(customer) ?? 0) < amountMinor;
      const partner = customers[index ^ 1] ?? sender;
      // The poor customer stays poor.
      const receiver = isPoor(partner) ? customers[0] : partner;
      while (attempts.length < count) {
        const body = { toAccountId: receiver?.accountId, amountMinor, protocol };
        const attempt: Attempt = { sender, body, key: randomUUID(), location: undefined };
        attempts.push(attempt);
        await send(attempt);
        onPlaced(++placed);
      }
    };
    await Promise.all(customers.map(worker));
  }

  /** Only reads a known transfer, so that the shop must resume it by itself. */
  settle(): Promise<Transfer[]> {
    return Promise.all(
      this.attempts.map((attempt) =>
        waitUntil(`the end of the transfer under the key ${attempt.key}`, this.finalDeadlineMs, async () => {
          if (attempt.location === undefined) await send(attempt);
          if (attempt.location === undefined) return undefined;
          const answer = await attempt.sender.get(attempt.location).catch(() => undefined);
          const transfer = transferSchema.safeParse(answer?.body).data;
          return transfer?.status === 'PENDING' ? undefined : transfer;
        }),
      ),
    );
  }

  /** Balance of each customer, and the expected one after the confirmed transfers. */
  async balances(): Promise<{ expected: number[]; actual: number[] }> {
    const confirmed = (await this.settle()).filter(({ status }) => status === 'CONFIRMED');
    const expected = [...this.balancesBefore].map(([{ accountId }, before]) => {
      const received = confirmed.filter(({ toAccountId }) => toAccountId === accountId).length;
      const sent = confirmed.filter(({ fromAccountId }) => fromAccountId === accountId).length;
      return before + (received - sent) * amountMinor;
    });
    return {
      expected,
      actual: await Promise.all(this.customers.map((customer) => customer.latestBalanceMinor())),
    };
  }
}

async function send(attempt: Attempt): Promise<void> {
  const answer = await postTransfer(attempt.sender, attempt.body, attempt.key).catch(() => undefined);
  attempt.location = answer?.headers.get('location') ?? undefined;
}
