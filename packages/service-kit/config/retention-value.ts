import { z } from 'zod';
import { parseDuration } from '#input/duration.js';

/** Shorter retentions would refuse the orders of an instance that was paused for a moment. */
const minRetentionMs = 10_000;

/** A duration with its unit, in milliseconds; `forever` is Infinity. */
export const retention = z.string().transform((text, context) => {
  if (text === 'forever') return Infinity;
  const ms = /[a-z]/i.test(text) ? Math.round(parseDuration(text) ?? NaN) : NaN;
  if (Number.isSafeInteger(ms) && ms >= minRetentionMs) return ms;
  context.addIssue({
    code: 'custom',
    message: 'must be forever, or a duration of at least 10s such as 36h or 7d',
  });
  return z.NEVER;
});
