import { z } from 'zod';
import { problemSchema } from '../errors/problem-schema.js';
import type { PathItems } from '../openapi/openapi.js';
import { newOrderSchema, orderPageSchema, orderSchema } from './schemas.js';

const orderProblemSchema = problemSchema.extend({ order: orderSchema.optional() }).meta({
  id: 'OrderProblem',
  description: 'Problem details, with the order if it was recorded as REJECTED',
});

export const orderPaths: PathItems = {
  '/api/orders': {
    post: {
      summary: 'Place an order',
      description:
        'The order is confirmed (201), rejected (409 or 422, with the order in the member `order`), or pending (202). ' +
        'A pending order has no outcome yet: poll `Location`. After a timeout, retry with the same Idempotency-Key. ' +
        '429 means that the request had no effect: retry after the time in `Retry-After`.',
      user: true,
      parameters: [
        {
          name: 'Idempotency-Key',
          in: 'header',
          required: true,
          description: 'Unique value for each order; a retry uses the same value',
          schema: z.string().min(1).max(128),
        },
      ],
      body: newOrderSchema,
      answers: {
        201: { description: 'CONFIRMED', schema: orderSchema },
        202: { description: 'PENDING: the outcome is not known yet', schema: orderSchema },
      },
      problemBody: orderProblemSchema,
      problems: [
        'validation-failed',
        'idempotency-key-missing',
        'idempotency-key-invalid',
        'unauthenticated',
        'insufficient-funds',
        'out-of-stock',
        'price-changed',
        'participant-unavailable',
        'prepared-transactions-off',
        'coordinator-restarted',
        'aborted-alone',
        'undone-by-repair',
        'unknown-sku',
        'unknown-protocol',
        'idempotency-key-reused',
        'too-many-orders',
        'overloaded',
        'upstream-unavailable',
      ],
    },
    get: {
      summary: 'List your orders, from the newest',
      user: true,
      parameters: [
        { name: 'page', in: 'query', description: 'From 1', schema: z.int().min(1).default(1) },
        {
          name: 'pageSize',
          in: 'query',
          description: 'At most 100',
          schema: z.int().min(1).max(100).default(20),
        },
      ],
      answers: { 200: { description: 'One page', schema: orderPageSchema } },
      problems: ['validation-failed', 'unauthenticated', 'overloaded'],
    },
  },
  '/api/orders/{id}': {
    get: {
      summary: 'Show your order',
      user: true,
      parameters: [{ name: 'id', in: 'path', description: 'Id of the order' }],
      answers: { 200: { description: 'The order', schema: orderSchema } },
      problems: ['validation-failed', 'unauthenticated', 'forbidden', 'not-found', 'overloaded'],
    },
  },
};
