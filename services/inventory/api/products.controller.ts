import { Controller, Get, Optional, Param, Query, Res } from '@nestjs/common';
import type { FastifyReply } from 'fastify';
import type { z } from 'zod';
import { CacheService } from 'tristate-shop/cache';
import { Priority } from 'tristate-shop/service';
import { productQuerySchema, type productPageSchema } from '#contract/inventory/products.js';
import { ConsistentReader } from '#database/consistency/consistent-reader.js';
import { Problem } from '#contract/errors/problem.js';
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
    @Optional() private readonly cache?: CacheService<Product>,
  ) {}

  @Get()
  async search(
    @Query({ schema: productQuerySchema }) query: z.infer<typeof productQuerySchema>,
  ): Promise<z.infer<typeof productPageSchema>> {
    const { items, total } = await this.products.search(query);
    return { items: [...items], page: query.page, pageSize: query.pageSize, total };
  }

  @Get(':sku')
  @Priority('read', { mayBeStale: true })
  async show(
    @Param('sku', { schema: skuSchema }) sku: string,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<Product> {
    const { lateness } = reply.request.ticket;
    if (lateness !== 'in-time') {
      const stale = await readStaleProduct(this.cache, this.reader, sku);
      if (stale !== undefined) return this.degrade(stale, reply);
      if (lateness === 'overdue') throw this.admission.refusal('read');
    }
    const product = await readProduct(this.products, this.cache, this.reader, sku);
    if (product === undefined) throw new Problem('not-found', `The product ${sku} does not exist`);
    return product;
  }

  private degrade({ value, ageMs }: { value: Product; ageMs: number }, reply: FastifyReply): Product {
    this.admission.degraded();
    void reply.header('X-Degraded', 'stale').header('Age', String(Math.floor(ageMs / msPerSecond)));
    return value;
  }
}
