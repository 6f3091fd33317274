import { z } from 'zod';

/**
 * The draft of the IETF (draft-ietf-httpapi-idempotency-key-header) leaves the format to the server:
 * printable ASCII without spaces.
 */
export const idempotencyKeySchema = z
  .string()
  .min(1)
  .max(128, 'must be at most 128 characters')
  .regex(/^[\x21-\x7e]+$/, 'must be printable ASCII without spaces');
