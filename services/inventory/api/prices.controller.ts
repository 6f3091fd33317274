import { Controller, Get, Query, UseGuards } from '@nestjs/common';
import { DeclareRoute } from 'tristate-shop/service';
import { pricesQuerySchema, type Prices } from '#contract/inventory/prices-resource.js';
import { pricesPath } from '#contract/internal-paths.js';
import { ServiceGuard } from '#service-kit/http/service-guard.js';
import { PostgresProducts } from '../adapters/products.js';

/** Prices for the order service, in stages with REST. */
@Controller(pricesPath)
@UseGuards(ServiceGuard)
export class PricesController {
  constructor(private readonly products: PostgresProducts) {}

  @Get()
  @DeclareRoute({ servesCustomers: true })
  async quote(@Query({ schema: pricesQuerySchema }) { sku }: { sku: string[] }): Promise<Prices> {
    const prices = await this.products.quote(sku);
    return { prices: [...prices].map(([sku, priceMinor]) => ({ sku, priceMinor })) };
  }
}
