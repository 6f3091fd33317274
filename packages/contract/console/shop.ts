import { z } from 'zod';
import { newOrderSchema, type Order } from '../order/schemas.js';
import { orderCauses } from './order-causes.js';

/** Body of `POST /api/shop/orders`: one attempt. */
export const placeOrderSchema = z.strictObject({
  ...newOrderSchema.shape,
  /** The same for all attempts of an order. */
  key: z.uuid(),
  /** Only for operators. */
  cause: z.enum(orderCauses).optional(),
});
export type PlaceOrder = z.input<typeof placeOrderSchema>;

/** How one attempt ended. */
export interface Attempt {
  /** `unreachable`: no connection, so that nothing was done. `no-response`: the outcome is unknown. */
  readonly ended: 'response' | 'unreachable' | 'no-response';
  readonly afterMs: number;
  readonly status?: number;
  readonly servedBy?: string;
  /** The order, if the shop has recorded one. */
  readonly orderId?: string;
  readonly orderStatus?: Order['status'];
  readonly totalMinor?: number;
  /** Code of the problem, for example `out-of-stock`. */
  readonly code?: string;
  /** True if the order has ended without reaching its fault. */
  readonly isFaultIdle?: true;
}

/** Response of `GET /api/shop/invariants`. */
export interface Invariants {
  readonly ok: boolean;
  readonly laws: ReadonlyArray<{
    readonly name: string;
    readonly ok: boolean;
    readonly expected: string;
    readonly actual: string;
    /** The transactions that violate it. Absent if it holds, or is about sums. */
    readonly gids?: readonly string[] | undefined;
  }>;
}
