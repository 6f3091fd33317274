import { z } from 'zod';

/** Body of `POST /gate`, with which the launcher hands the customers' requests from one process to its successor. */
export const gateChangeSchema = z.discriminatedUnion('state', [
  z.strictObject({ state: z.literal('open') }),
  /** New requests wait. The response comes when those in flight have ended, and the gate opens by itself after `forMs`. */
  z.strictObject({ state: z.literal('closed'), forMs: z.int().min(1).max(60_000) }),
  /** Waiting and new requests go back to the front door at this port of the same machine. */
  z.strictObject({ state: z.literal('forwarding'), port: z.int().min(1).max(65_535) }),
]);
export type GateChange = z.infer<typeof gateChangeSchema>;

/** `POST {prefix}/{id}/resume` continues a PENDING order. */
export const internalOrdersPrefix = '/internal/orders';
