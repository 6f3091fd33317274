import { z } from 'zod';
import { cacheProtectionNames, type CacheProtection } from '#contract/control/settings.js';
import { onOff } from './environment-values.js';
import { readVariables } from './read-variables.js';

/** The values of the settings until an operator changes them. */
export interface ConfiguredSettings {
  readonly overload: { readonly enabled: boolean };
  readonly disabledProtections?: readonly CacheProtection[] | undefined;
}

export function readConfiguredSettings(): ConfiguredSettings {
  const env = readVariables({
    TRISTATE_OVERLOAD: onOff.default(true),
    TRISTATE_CACHE_PROTECTIONS_OFF: z
      .string()
      .transform((text) => text.split(','))
      .pipe(z.array(z.enum(cacheProtectionNames)))
      .optional(),
  });
  return {
    overload: { enabled: env.TRISTATE_OVERLOAD },
    disabledProtections: env.TRISTATE_CACHE_PROTECTIONS_OFF,
  };
}

export const readBatching = (): boolean =>
  readVariables({ TRISTATE_ORDER_BATCHING: onOff.default(true) }).TRISTATE_ORDER_BATCHING;
