import { StandardSchemaValidationPipe, type ArgumentMetadata } from '@nestjs/common';
import type { z } from 'zod';
import { fieldErrorsOf, type Issue } from '#contract/errors/field-errors.js';
import { Problem } from '#contract/errors/problem.js';
import { problemOfEmptyBody } from './json-body.js';

/**
 * Validates parameters that a controller declares with `{ schema }`. An error is a 400 that lists the fields.
 */
export function validationPipe(): StandardSchemaValidationPipe {
  return new SchemaPipe({ exceptionFactory: (issues) => validationProblem(issues) });
}

class SchemaPipe extends StandardSchemaValidationPipe {
  override transform<Value>(value: Value, metadata: ArgumentMetadata): Promise<Value> {
    const problem = problemOfEmptyBody(value);
    return problem === undefined ? super.transform(value, metadata) : Promise.reject(problem);
  }

  /**
   * Leaves the input unchanged. Nest would silently delete the fields `constructor` and `prototype`, so a strict schema
   * could not report them as unknown. The JSON parser has already rejected bodies that could change a prototype.
   */
  protected override stripProtoKeys(): void {}
}

/** Does the same for a route without a controller. */
export function validate<Value>(schema: z.ZodType<Value>, input: unknown): Value {
  const parsed = schema.safeParse(input);
  if (parsed.success) return parsed.data;
  throw problemOfEmptyBody(input) ?? validationProblem(parsed.error.issues);
}

export function validationProblem(issues: readonly Issue[]): Problem {
  const errors = fieldErrorsOf(issues);
  const detail = errors
    .map(({ field, message }) => (field === '' ? message : `${field}: ${message}`))
    .join('; ');
  return new Problem('validation-failed', detail, { errors });
}
