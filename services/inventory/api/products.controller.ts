import { Controller, Get, Optional, Query, Req, Res } from '@nestjs/common';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { z } from 'zod';
import { Cache } from '#cache/cache.js';
import { productQuerySchema, type productPageSchema } from '#contract/inventory/products.js';
import { ConsistentReader } from '#database/consistency/consistent-reader.js';
import { Problem } from '#contract/errors/problem.js';
import { validate } from '#service-kit/http/validation.js';
import { Admission } from '#service-kit/overload/admission.js';
import type { Product } from '../domain/products.js';
import { readProduct, readStaleProduct } from '../domain/read-product.js';
import { PostgresProducts } from '../adapters/products.js';
import { skuSchema } from '#contract/inventory/schemas.js';

const msPerSecond = 1_000;

@Controller('api/products')
export class ProductsController {
  constructor(
    private readonly products: PostgresProducts,
    private readonly reader: ConsistentReader,
    private readonly admission: Admission,
    @Optional() private readonly cache?: Cache<Product>,
  ) {}

  @Get()
  async search(
    @Query({ schema: productQuerySchema }) query: z.infer<typeof productQuerySchema>,
  ): Promise<z.infer<typeof productPageSchema>> {
    const { items, total } = await this.products.search(query);
    return { items: [...items], page: query.page, pageSize: query.pageSize, total };
  }

  /** Validates by itself: Nest's pipes would add a tenth to the CPU time of this most frequent request. */
  @Get(':sku')
  async show(
    @Req() { params }: FastifyRequest<{ Params: { sku: string } }>,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const sku = validate(skuSchema, params.sku);
    if (this.admission.shouldServeStale) {
      const stale = await readStaleProduct(this.cache, this.reader, sku);
      if (stale !== undefined) return this.degrade(stale, reply);
      if (this.admission.shouldRejectReads) throw this.admission.refusal('read');
    }
    const product = await readProduct(this.products, this.cache, this.reader, sku);
    if (product === undefined) throw new Problem('not-found', `The product ${sku} does not exist`);
    void reply.send(product);
  }

  private degrade({ value, ageMs }: { value: Product; ageMs: number }, reply: FastifyReply): void {
    this.admission.degraded();
    void reply
      .header('X-Degraded', 'stale')
      .header('Age', String(Math.floor(ageMs / msPerSecond)))
      .send(value);
  }
}
