import { z } from 'zod';
import { productPageSchema, productSchema } from './products.js';
import type { PathItems } from '../openapi/openapi.js';
import { cacheStateSchema, newProductSchema } from './schemas.js';

export const inventoryPaths: PathItems = {
  '/api/products': {
    get: {
      summary: 'Lists products',
      parameters: [
        {
          name: 'query',
          in: 'query',
          description: 'Words that the name or SKU must contain, in any order; case and accents are ignored',
          schema: z.string().max(100),
        },
        { name: 'page', in: 'query', description: 'From 1', schema: z.int().min(1).default(1) },
        {
          name: 'pageSize',
          in: 'query',
          description: 'At most 100',
          schema: z.int().min(1).max(100).default(20),
        },
      ],
      answers: { 200: { description: 'One page', schema: productPageSchema } },
      problems: ['validation-failed', 'overloaded'],
    },
  },
  '/api/products/{sku}': {
    get: {
      summary: 'Show a product',
      parameters: [{ name: 'sku', in: 'path', description: 'For example MUG-BLU-1' }],
      description:
        'During an overload, the response can be stale. It then has the headers X-Degraded: stale, and Age in seconds. ' +
        'While Redis cannot be reached, it can miss the writes of other sessions for up to 20 s, unless X-Consistency is strong.',
      answers: { 200: { description: 'The product', schema: productSchema } },
      problems: ['validation-failed', 'not-found', 'overloaded'],
    },
  },
  '/control/products': {
    post: {
      summary: 'Add a product',
      description:
        'After the response, every read finds the product, even if its absence was cached. ' +
        'Exception: if Redis could not be reached, or has only just begun to accept writes again, a read may miss it for up to 60 s. ' +
        'Reads with X-Consistency: strong always find it.',
      admin: true,
      body: newProductSchema,
      answers: { 201: { description: 'Added', schema: productSchema } },
      problems: ['unauthenticated', 'forbidden', 'validation-failed', 'sku-taken'],
    },
  },
  '/control/products/cache': {
    get: {
      summary: 'Show whether the shop caches products',
      admin: true,
      answers: { 200: { description: 'The cache', schema: cacheStateSchema } },
      problems: ['unauthenticated', 'forbidden'],
    },
    delete: {
      summary: 'Delete all cached products from Redis. Other keys stay.',
      admin: true,
      answers: { 200: { description: 'Deleted', schema: cacheStateSchema } },
      problems: ['unauthenticated', 'forbidden', 'upstream-unavailable'],
    },
  },
  '/control/products/cache/{sku}': {
    delete: {
      summary: 'Delete one cached product from Redis',
      admin: true,
      parameters: [{ name: 'sku', in: 'path', description: 'For example MUG-BLU-1' }],
      answers: { 200: { description: 'Deleted', schema: cacheStateSchema } },
      problems: ['unauthenticated', 'forbidden', 'validation-failed', 'upstream-unavailable'],
    },
  },
};
