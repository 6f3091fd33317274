/** `POST /release` of the launcher, which changes the versions of services in a running shop. */
import { z } from 'zod';

export const releaseRequestSchema = z.discriminatedUnion('action', [
  /** `values` are Helm chart values. They may set only `services.NAME.canary` and `services.NAME.program`. */
  z.strictObject({ action: z.literal('start'), values: z.record(z.string(), z.unknown()) }),
  /** Without a `service`, the action applies to every service that has something to promote or to roll back. */
  z.strictObject({ action: z.enum(['promote', 'rollback']), service: z.string().optional() }),
]);
export type ReleaseRequest = z.infer<typeof releaseRequestSchema>;

export const releaseReplySchema = z.object({
  /** The instances of the services that the request applied to, in their state after the action. */
  instances: z.array(
    z.object({
      name: z.string(),
      service: z.string(),
      /** Absent if the instance does not respond. */
      version: z.string().optional(),
      canaryPercent: z.number().optional(),
    }),
  ),
  notices: z.array(z.string()),
});
export type ReleaseReply = z.infer<typeof releaseReplySchema>;
