import { z } from 'zod';
import { patienceVariables } from '#service-kit/config/environment-values.js';
import { declareVariables } from '#service-kit/config/read-variables.js';

export abstract class CoordinatorConfig {
  /** Transactions that the coordinator has in flight at once. */
  abstract readonly maxOpen: number;
  /** Factor from 1 to 3 for the lease of a coordinator. */
  abstract readonly patience: number;
  /** Factor from 1 to 10 for the wait of a standby coordinator on a saturated node. */
  abstract readonly nodePatience: number;
}

const readVariables = declareVariables({
  ...patienceVariables,
  TRISTATE_ORDER_MAX_IN_FLIGHT: z.coerce.number().int().min(1).max(100_000).default(4_096),
});

export function readCoordinatorConfig(): CoordinatorConfig {
  const env = readVariables();
  return {
    maxOpen: env.TRISTATE_ORDER_MAX_IN_FLIGHT,
    patience: env.TRISTATE_DATABASE_PATIENCE,
    nodePatience: env.TRISTATE_NODE_PATIENCE,
  };
}
