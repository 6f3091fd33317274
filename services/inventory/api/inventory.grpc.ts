import {
  InventoryService,
  type InventoryServer,
  type QuoteReply,
  type QuoteRequest,
} from '#generated/tristate/inventory/v1/inventory.js';
import type { PriceSource } from '#contract/inventory/price-source.js';
import { Problem } from '#contract/errors/problem.js';
import type { ServiceServer } from '#service-kit/calls/service-server.js';
import { withRequestFaults } from '#service-kit/disturbances/request-faults.js';
import { unary } from '#service-kit/grpc/unary-handler.js';

/** Equals the maximum number of items in an order. */
const maxSkus = 100;

export function serveInventory(server: ServiceServer, prices: PriceSource): void {
  const implementation: InventoryServer = {
    quote: unary<QuoteRequest, QuoteReply>(
      withRequestFaults(async ({ skus }) => {
        if (skus.length > maxSkus) throw new Problem('validation-failed', `at most ${maxSkus} skus at once`);
        const quoted = await prices.quote(skus, Number.POSITIVE_INFINITY);
        return { prices: [...quoted].map(([sku, priceMinor]) => ({ sku, priceMinor })) };
      }),
    ),
  };
  server.add(InventoryService, implementation);
}
