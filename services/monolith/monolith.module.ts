import { withConsistency } from '#contract/openapi/consistency.js';
import type { PathItems } from '#contract/openapi/openapi.js';
import type { SchemaMigrations } from '#service-kit/process/schemas.js';
import { AccountModule, accountMigrations } from '#services/account/account.module.js';
import { InventoryModule, inventoryMigrations } from '#services/inventory/inventory.module.js';
import { OrderModule, orderMigrations } from '#services/order/order.module.js';
import { ControlPlaneModule } from '#services/control-plane/control-plane.module.js';
import { DatabaseFailoverModule } from '#services/database-failover/database-failover.module.js';

export const monolithMigrations: readonly SchemaMigrations[] = [
  ...accountMigrations,
  ...inventoryMigrations,
  ...orderMigrations,
];

/** The public API, identical at all stages. */
export const publicPaths: PathItems = withConsistency({
  ...AccountModule.openApi,
  ...InventoryModule.openApi,
  ...OrderModule.openApi,
  ...ControlPlaneModule.openApi,
  ...DatabaseFailoverModule.openApi,
});
