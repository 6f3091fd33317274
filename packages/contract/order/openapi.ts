import { z } from 'zod';
import { problemSchema } from '../errors/problem-schema.js';
import type { PathItems } from '../openapi/openapi.js';
import { threeStatesOperation } from '../openapi/three-states.js';
import { newOrderSchema, orderPageSchema, orderSchema } from './schemas.js';

const orderProblemSchema = problemSchema.extend({ order: orderSchema.optional() }).meta({
  id: 'OrderProblem',
  description: 'Problem details, with the order if it was recorded as REJECTED',
});

export const orderPaths: PathItems = {
  '/api/orders': {
    post: {
      summary: 'Place an order',
      ...threeStatesOperation('order', orderSchema, ['out-of-stock', 'price-changed', 'unknown-sku']),
      body: newOrderSchema,
      problemBody: orderProblemSchema,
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
