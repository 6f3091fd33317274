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

/** The variables of all modules that this process has loaded. */
const declared: Record<string, z.core.$ZodType> = {};

/**
 * Returns the parser of one module's variables. The first module with an invalid variable ends the start, so the parser's
 * ConfigurationError also lists the invalid values of the other modules.
 */
export function declareVariables<Shape extends z.ZodRawShape>(
  shape: Shape,
): (environment?: Environment) => z.output<z.ZodObject<Shape>> {
  Object.assign(declared, shape);
  return (environment = process.env) => {
    const parsed = z.object(shape).safeParse(environment);
    const unknown = findUnknownVariables(environment);
    if (parsed.success && unknown.length === 0) return parsed.data;
    // A module may be loaded and unused, so only its own parser reports a missing variable.
    const others = Object.entries(declared).filter(
      ([name]) => !(name in shape) && environment[name] !== undefined,
    );
    const errors = [parsed.error, z.object(Object.fromEntries(others)).safeParse(environment).error];
    const invalid = errors
      .flatMap((error) => error?.issues ?? [])
      .map(({ path, message }) => `${path.join('.')}: ${message}`);
    throw new ConfigurationError(`The configuration is wrong:\n  ${[...unknown, ...invalid].join('\n  ')}`);
  };
}
