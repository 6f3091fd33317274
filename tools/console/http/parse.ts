import type { z } from 'zod';
import { fieldErrorsOf } from '#contract/errors/field-errors.js';
import { ConsoleProblem } from './console-problem.js';

/** Checks a part of a request. @throws ConsoleProblem that names each invalid field */
export function parse<T>(schema: z.ZodType<T>, value: unknown): T {
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  throw new ConsoleProblem('validation-failed', undefined, fieldErrorsOf(parsed.error.issues));
}
