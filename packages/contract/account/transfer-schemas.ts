import { z } from 'zod';
import { protocolNames } from '../choices.js';
import { newOrderSchema, orderSchema } from '../order/schemas.js';
import { accountIdSchema, maxAmountMinor } from './schemas.js';

export const newTransferSchema = z
  .strictObject({
    toAccountId: accountIdSchema.meta({ description: 'Id of another account' }),
    amountMinor: z
      .int()
      .min(1)
      .max(maxAmountMinor)
      .meta({ description: 'Minor units (cents)', example: 1_000 }),
    protocol: newOrderSchema.shape.protocol,
  })
  .meta({ id: 'NewTransfer' });

export const transferSchema = z
  .object({
    id: z.uuid(),
    status: orderSchema.shape.status,
    protocol: z.enum([...protocolNames, 'local']),
    fromAccountId: z.uuid(),
    toAccountId: z.uuid(),
    amountMinor: z.int(),
    code: orderSchema.shape.code,
    createdAt: z.iso.datetime(),
  })
  .meta({ id: 'Transfer' });

export const transferIdSchema = z.uuid('must be a UUID');
