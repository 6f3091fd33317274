import { z } from 'zod';
import { quotaMethods } from './machines.js';

export const machineLoadsSchema = z.object({
  method: z.enum(quotaMethods),
  loads: z.array(
    z.object({ name: z.string(), cores: z.number(), usedCores: z.number(), processes: z.array(z.string()) }),
  ),
});

/** Suspends all quotas for `forMs`; 0 restores them. */
export const quotaSuspensionSchema = z.object({ forMs: z.number().int().min(0).max(120_000) });
