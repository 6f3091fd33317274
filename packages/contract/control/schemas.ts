import { z } from 'zod';

export const invariantsQuerySchema = z.strictObject({
  waitMs: z
    .string()
    .regex(/^\d{1,6}$/, 'must be a whole number of milliseconds')
    .transform(Number)
    .pipe(z.int().max(60_000))
    .default(0),
});

export const verdictSchema = z
  .object({
    ok: z.boolean(),
    laws: z.array(
      z.object({
        name: z.string(),
        ok: z.boolean(),
        expected: z.string(),
        actual: z.string(),
        gids: z
          .array(z.string())
          .optional()
          .meta({ description: 'The transactions that violate it, up to 1,000' }),
      }),
    ),
  })
  .meta({ id: 'Verdict' });

/** Planned processes and their addresses, from the launcher or the chart. */
export const topologySchema = z.strictObject({
  stage: z.int().min(1).max(10),
  url: z.string(),
  processes: z.array(
    z.strictObject({
      name: z.string(),
      service: z.string(),
      httpAddress: z.string(),
      /** Absent if no service calls it over gRPC. */
      grpcAddress: z.string().optional(),
      /** Absent if no service calls it over the RPC. */
      rpcAddress: z.string().optional(),
    }),
  ),
  /** Caller and callee of each declared connection of the running services. Absent in version 0.1. */
  links: z.array(z.tuple([z.string(), z.string()])).optional(),
});

export type Topology = z.infer<typeof topologySchema>;
