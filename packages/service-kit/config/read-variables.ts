import { z } from 'zod';
import { findUnknownVariables } from './unknown-variables.js';

export type Environment = Readonly<Record<string, string | undefined>>;

/** The environment of this process. No code outside of the configuration reads it. */
export const processEnvironment = (): Environment => process.env;

/** A mistake in the options, the variables or the files that they name. Its message is complete without a stack trace. */
export class ConfigurationError extends Error {}

/** Reports each error of `read` as a mistake in the configuration. */
export function checked<Config>(read: () => Config): Config {
  try {
    return read();
  } catch (cause) {
    throw new ConfigurationError((cause as Error).message, { cause });
  }
}

/**
 * Parses the variables of one module.
 *
 * @throws ConfigurationError that lists all invalid variables
 */
export function readVariables<Shape extends z.ZodRawShape>(
  shape: Shape,
  environment: Environment = process.env,
): z.output<z.ZodObject<Shape>> {
  const parsed = z.object(shape).safeParse(environment);
  const bad = [
    ...findUnknownVariables(environment),
    ...(parsed.error?.issues ?? []).map((issue) => `${issue.path.join('.')}: ${issue.message}`),
  ];
  if (!parsed.success || bad.length > 0)
    throw new ConfigurationError(`The configuration is wrong:\n  ${bad.join('\n  ')}`);
  return parsed.data;
}
