import { withConsistency } from '#contract/openapi/consistency.js';
import type { PathItems } from '#contract/openapi/openapi.js';
import { StartPageModule } from '#service-kit/http/start-page.module.js';
import type { ServiceDefinition } from '#service-kit/process/run-process.js';
import { participation } from '#transactions/participation.js';
import { AccountModule, accountService } from '#services/account/account.module.js';
import { InventoryModule, inventoryService } from '#services/inventory/inventory.module.js';
import { OrderModule, orderService } from '#services/order/order.module.js';
import { ControlPlaneModule } from '#services/control-plane/control-plane.module.js';
import { DatabaseFailoverModule } from '#services/database-failover/database-failover.module.js';

/**
 * The whole shop in one process with one database. It contains the same modules, without a network between
 * them.
 */
export const monolithService: ServiceDefinition = {
  name: 'monolith',
  migrations: [accountService, inventoryService, orderService].flatMap(({ migrations }) => migrations),
  extension: participation,
  modules: (config) => [
    StartPageModule,
    AccountModule.register(config),
    InventoryModule.register(config),
    OrderModule,
    ControlPlaneModule.register(config),
  ],
};

/** The public API, identical at all stages. */
export const publicPaths: PathItems = withConsistency({
  ...AccountModule.openApi,
  ...InventoryModule.openApi,
  ...OrderModule.openApi,
  ...ControlPlaneModule.openApi,
  ...DatabaseFailoverModule.openApi,
});
