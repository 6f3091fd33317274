import { Controller, Get, Query } from '@nestjs/common';
import type { z } from 'zod';
import { productQuerySchema, type productPageSchema } from '#contract/inventory/products.js';
import { searchProducts } from '../domain/search-products.js';
import { IndexFollower } from '../adapters/index-follower.js';
import { PostgresProducts } from '../adapters/stored-products.js';

/** The list of products. In stages without a search process, inventory answers the same route. */
@Controller('api/products')
export class SearchController {
  constructor(
    private readonly index: IndexFollower,
    private readonly products: PostgresProducts,
  ) {}

  @Get()
  async search(
    @Query({ schema: productQuerySchema }) query: z.infer<typeof productQuerySchema>,
  ): Promise<z.infer<typeof productPageSchema>> {
    const { items, total } = await searchProducts(this.index, this.products, query);
    return { items: [...items], page: query.page, pageSize: query.pageSize, total };
  }
}
