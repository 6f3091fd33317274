import { z } from 'zod';
import type { PathItems } from '../openapi/openapi.js';
import { clientStrategies, frontDoorStrategies } from '#protocols/balancing/strategy.js';

/** An unknown strategy or an invalid weight has its own error code, other than that of an invalid body. */
export const balancingChangeSchema = z
  .strictObject({
    frontDoor: z.string(),
    grpc: z.string(),
    adaptive: z.boolean(),
    eject: z.boolean(),
    weights: z.record(z.string(), z.number()),
  })
  .partial()
  .meta({ id: 'BalancingChange' });

export const balancingSchema = z
  .object({
    frontDoor: z.enum(frontDoorStrategies),
    grpc: z.enum(clientStrategies),
    adaptive: z.boolean(),
    eject: z
      .boolean()
      .optional()
      .meta({ description: 'Whether an instance that fails requests leaves the traffic' }),
    weights: z.record(z.string(), z.int()),
  })
  .meta({ id: 'Balancing' });

export const balancingPaths: PathItems = {
  '/control/balancing': {
    get: {
      summary: 'Show the balancing strategies and weights of nginx and of the services',
      admin: true,
      answers: { 200: { description: 'In force', schema: balancingSchema } },
      problems: ['unauthenticated', 'forbidden', 'no-control-streams'],
    },
    put: {
      summary: 'Change balancing strategies and weights',
      description:
        'Missing fields stay unchanged. A weight is 1 to 1000, and 100 by default. The store keeps the changes over a restart of the control plane.',
      admin: true,
      body: balancingChangeSchema,
      answers: { 200: { description: 'In force', schema: balancingSchema } },
      problems: [
        'unauthenticated',
        'forbidden',
        'validation-failed',
        'no-control-streams',
        'unknown-strategy',
        'unknown-member',
        'weight-out-of-range',
      ],
    },
  },
};
