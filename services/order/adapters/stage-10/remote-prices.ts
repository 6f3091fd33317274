import { InventoryService } from '#generated/tristate/inventory/v1/inventory.js';
import { Problem } from '#contract/errors/problem.js';
import type { ServiceClients } from '#service-kit/calls/service-clients.js';
import type { PriceSource } from '#contract/inventory/price-source.js';

/** A silent instance leaves half of the time for another one. */
const firstTryShare = 0.5;

/** Prices from the inventory service, over gRPC or the RPC. */
export class RemotePrices implements PriceSource {
  constructor(private readonly clients: ServiceClients) {}

  async quote(skus: readonly string[], deadlineAtMs: number): Promise<ReadonlyMap<string, number>> {
    const settings = { idempotent: true, key: skus[0] ?? '', firstTryShare };
    const request = { skus: [...skus] };
    const result = await this.clients.ask(
      'inventory',
      InventoryService.quote,
      request,
      deadlineAtMs,
      settings,
    );
    if (result.outcome !== 'success')
      throw new Problem('upstream-unavailable', 'The inventory service does not respond');
    return new Map(result.reply.prices.map(({ sku, priceMinor }) => [sku, priceMinor]));
  }
}
