import { StandardSchemaValidationPipe } from '@nestjs/common';
import type { z } from 'zod';
import { fieldErrorsOf, type Issue } from '#contract/errors/field-errors.js';
import { Problem } from '#contract/errors/problem.js';

/**
 * Validates parameters that a controller declares with `{ schema }`. An error is a 400 that lists the fields.
 */
export function validationPipe(): StandardSchemaValidationPipe {
  return new StandardSchemaValidationPipe({
    exceptionFactory: (issues) => validationProblem(issues),
  });
}

/** The same check without Nest's pipe, whose promises cost the most frequent requests more than the check itself. */
export function validate<Value>(schema: z.ZodType<Value>, input: unknown): Value {
  const parsed = schema.safeParse(input);
  if (!parsed.success) throw validationProblem(parsed.error.issues);
  return parsed.data;
}

export function validationProblem(issues: readonly Issue[]): Problem {
  const errors = fieldErrorsOf(issues);
  const detail = errors
    .map(({ field, message }) => (field === '' ? message : `${field}: ${message}`))
    .join('; ');
  return new Problem('validation-failed', detail, { errors });
}
