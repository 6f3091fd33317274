import { Body, Controller, Get, Param, Post, Query, Req, Res, UseGuards } from '@nestjs/common';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { z } from 'zod';
import type { Principal } from '#service-kit/auth/tokens.js';
import { DeclareRoute, Priority } from 'tristate-shop/service';
import { TransactionsConfig } from '#service-kit/config/transactions-config.js';
import { Problem } from '#contract/errors/problem.js';
import { paging } from '#contract/openapi/paging.js';
import { CurrentUser } from '#service-kit/http/principal.js';
import { UserGuard } from '#service-kit/http/user-guard.js';
import { Admission } from '#service-kit/overload/admission.js';
import {
  chooseProtocol,
  idempotencyKeyOf,
  protocolNotAllowed,
  threeStates,
} from '#transactions/client/three-states.js';
import type { DataRefusal } from '../domain/check-data.js';
import { Orders, type Order } from '../domain/orders.js';
import { PlaceOrder } from '../domain/place-order.js';
import { newOrderSchema, orderIdSchema, type orderSchema } from '#contract/order/schemas.js';

const pageQuerySchema = z.strictObject(paging);
type OrderView = z.infer<typeof orderSchema>;

@Controller('api/orders')
@UseGuards(UserGuard)
export class OrdersController {
  constructor(
    private readonly placeOrder: PlaceOrder,
    private readonly orders: Orders,
    private readonly config: TransactionsConfig,
    private readonly admission: Admission,
  ) {}

  /**
   * Places an order. Responds with 201 if it is confirmed, 409 or 422 if it is rejected, and 202 if its outcome is not
   * known yet.
   */
  @Post()
  @Priority('order')
  @DeclareRoute({ contexts: ['account', 'inventory', 'orders'], countsAsOrder: true })
  async place(
    @Body({ schema: newOrderSchema }) body: z.infer<typeof newOrderSchema>,
    @CurrentUser() user: Principal,
    @Req() http: FastifyRequest,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const deadlineAtMs = Date.now() + this.config.deadlineMs;
    const { defaultProtocol, allowsUnsafeProtocols } = this.config;
    const request = {
      accountId: user.accountId,
      // Read the header here, so that an invalid body is reported before a missing Idempotency-Key header. The decorator
      // `@IdempotencyKey()` would report the header first.
      idempotencyKey: idempotencyKeyOf(http),
      ...chooseProtocol(body.protocol, defaultProtocol, allowsUnsafeProtocols),
      isDefaultProtocol: body.protocol === undefined,
      items: body.items,
      data: body.data,
    };
    const placed = await this.admission.order(
      http.ticket,
      () => this.placeOrder.place(request, deadlineAtMs),
      request.protocol,
    );
    if (placed.result === 'not-allowed') throw protocolNotAllowed(request.protocol);
    if (placed.result === 'key-reused') throw new Problem('idempotency-key-reused');
    if (placed.result === 'invalid-data' || placed.result === 'unchecked-data') throw problemOfData(placed);
    if (placed.result === 'overloaded')
      throw new Problem('too-many-orders', undefined, { retryAfterMs: placed.retryAfterMs });
    void reply.header('Location', `/api/orders/${placed.order.id}`);
    void reply.send(threeStates('order', toView(placed.order), reply));
  }

  @Get()
  async list(
    @Query({ schema: pageQuerySchema }) { page, pageSize }: z.infer<typeof pageQuerySchema>,
    @CurrentUser() user: Principal,
  ): Promise<object> {
    const { items, total } = await this.orders.ofAccount(user.accountId, page, pageSize);
    return { items: items.map(toView), page, pageSize, total };
  }

  @Get(':id')
  async show(
    @Param('id', { schema: orderIdSchema }) id: string,
    @CurrentUser() user: Principal,
  ): Promise<OrderView> {
    const order = await this.orders.byId(id);
    if (order === undefined) throw new Problem('not-found', 'The order does not exist');
    if (order.accountId !== user.accountId)
      throw new Problem('forbidden', 'This order belongs to another customer');
    return toView(order);
  }
}

function problemOfData(refusal: DataRefusal): Problem {
  if (refusal.result === 'unchecked-data')
    return new Problem(
      'upstream-unavailable',
      `The data for ${refusal.service} could not be checked, so this request has placed no order. Retry with the same key.`,
    );
  const { errors } = refusal;
  const detail = errors.map(({ field, message }) => `${field}: ${message}`).join('; ');
  return new Problem('validation-failed', detail, { errors });
}

function toView({ id, status, protocol, items, totalMinor, code, createdAt }: Order): OrderView {
  return {
    id,
    status,
    protocol,
    items: [...items],
    totalMinor,
    ...(code === undefined ? {} : { code }),
    createdAt,
  };
}
