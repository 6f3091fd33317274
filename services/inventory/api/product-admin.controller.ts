import { Body, Controller, Delete, Get, Optional, Param, Post, UseGuards } from '@nestjs/common';
import type { z } from 'zod';
import { CacheService } from 'tristate-shop/cache';
import { Problem } from '#contract/errors/problem.js';
import { AdminGuard, DeclareRoute } from 'tristate-shop/service';
import { addProduct } from '../domain/add-product.js';
import type { Product } from '../domain/products.js';
import { PostgresProducts } from '../adapters/products.js';
import { newProductSchema, skuSchema, type CacheState } from '#contract/inventory/schemas.js';

/** Products of the shop, for its operator. */
@Controller('control/products')
@UseGuards(AdminGuard)
export class ProductAdminController {
  constructor(
    private readonly products: PostgresProducts,
    @Optional() private readonly cache?: CacheService<Product>,
  ) {}

  @Post()
  @DeclareRoute({ waitsAtGate: true })
  async add(@Body({ schema: newProductSchema }) product: z.infer<typeof newProductSchema>): Promise<Product> {
    const added = await addProduct(this.products, this.cache, product);
    if (added === 'sku-taken') throw new Problem('sku-taken', `A product with the SKU ${product.sku} exists`);
    return product;
  }

  @Get('cache')
  @DeclareRoute({ waitsAtGate: true })
  showCache(): CacheState {
    return { enabled: this.cache !== undefined };
  }

  @Delete('cache')
  @DeclareRoute({ waitsAtGate: true })
  evictAll(): Promise<CacheState> {
    return this.evict(undefined);
  }

  @Delete('cache/:sku')
  @DeclareRoute({ waitsAtGate: true })
  evictOne(@Param('sku', { schema: skuSchema }) sku: string): Promise<CacheState> {
    return this.evict(sku);
  }

  private async evict(sku: string | undefined): Promise<CacheState> {
    if ((await this.cache?.evict(sku)) === false)
      throw new Problem('upstream-unavailable', 'Redis cannot be reached');
    return this.showCache();
  }
}
