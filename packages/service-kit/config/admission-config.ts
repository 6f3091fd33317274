import { z } from 'zod';
import { firstServedService, type ServiceName } from '#contract/service-names.js';
import { onOff, orderDeadlineMs } from './environment-values.js';
import { declareVariables } from './read-variables.js';

/** Limits of the requests in flight in one process. Further requests wait, as long as their response would be in time. */
export interface OverloadConfig {
  readonly enabled: boolean;
  readonly ordersInFlight: number;
  readonly readsInFlight: number;
}

export abstract class AdmissionConfig {
  /** The most requests with `@Priority('order')` in flight. Default: 72. */
  abstract readonly ordersInFlight: number;
  /** The most reads in flight. Default: 96. */
  abstract readonly readsInFlight: number;
  /** An order is rejected if it would need more than 30 % of this time. Default: 2,000. */
  abstract readonly orderDeadlineMs: number;
  /** While this service is overloaded and the CPU is busy, this process starts fewer reads. */
  abstract readonly yieldsTo: ServiceName;
}

export type AdmissionOptions = Partial<AdmissionConfig>;

export const overloadVariables = {
  TRISTATE_OVERLOAD: onOff.default(true),
  TRISTATE_OVERLOAD_ORDERS_IN_FLIGHT: z.coerce.number().int().min(1).max(100_000).default(72),
  TRISTATE_OVERLOAD_READS_IN_FLIGHT: z.coerce.number().int().min(1).max(100_000).default(96),
  TRISTATE_ORDER_DEADLINE_MS: orderDeadlineMs,
};

const readVariables = declareVariables(overloadVariables);

export function readAdmissionConfig(options: AdmissionOptions): AdmissionConfig {
  const env = readVariables();
  return {
    ordersInFlight: env.TRISTATE_OVERLOAD_ORDERS_IN_FLIGHT,
    readsInFlight: env.TRISTATE_OVERLOAD_READS_IN_FLIGHT,
    orderDeadlineMs: env.TRISTATE_ORDER_DEADLINE_MS,
    yieldsTo: firstServedService,
    ...options,
  };
}
