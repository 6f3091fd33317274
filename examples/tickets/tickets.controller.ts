import { Body, Controller, Get, Param, Post, Res, UseGuards } from '@nestjs/common';
import type { FastifyReply } from 'fastify';
import { z } from 'zod';
import {
  branchOf,
  debitAccountAction,
  IdempotencyKey,
  threeStates,
  Transactions,
  type TransactionView,
} from 'tristate-shop/initiator';
import { CurrentUser, Priority, UserGuard, type Principal } from 'tristate-shop/service';
import { bookSeatAction } from './book-seat.js';

const priceMinor = 2_500;
const newTicket = z.strictObject({ show: z.string().min(1).max(100), protocol: z.string().optional() });

@Controller('api/tickets')
@UseGuards(UserGuard)
export class TicketsController {
  constructor(private readonly transactions: Transactions) {}

  @Post()
  @Priority('order')
  async buy(
    @Body({ schema: newTicket }) { show, protocol }: z.infer<typeof newTicket>,
    @IdempotencyKey() idempotencyKey: string,
    @CurrentUser() { accountId }: Principal,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const ticket = await this.transactions.begin({
      owner: accountId,
      idempotencyKey,
      input: { show },
      protocol,
      branches: [
        branchOf(bookSeatAction, { show }),
        branchOf(debitAccountAction, { accountId, amountMinor: priceMinor }),
      ],
    });
    void reply.header('Location', `/api/tickets/${ticket.id}`);
    void reply.send(threeStates('ticket', ticket, reply));
  }

  @Get(':id')
  show(@Param('id') id: string, @CurrentUser() { accountId }: Principal): Promise<TransactionView> {
    return this.transactions.get(accountId, id);
  }
}
