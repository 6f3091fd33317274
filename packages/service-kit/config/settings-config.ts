import { z } from 'zod';
import { cacheProtectionNames, type CacheProtection } from '#contract/control/settings.js';
import { onOff } from './environment-values.js';
import { declareVariables } from './read-variables.js';

/** The values of the settings until an operator changes them. */
export interface ConfiguredSettings {
  readonly overload: { readonly enabled: boolean };
  readonly disabledProtections?: readonly CacheProtection[] | undefined;
}

const readVariables = declareVariables({
  TRISTATE_OVERLOAD: onOff.default(true),
  TRISTATE_CACHE_PROTECTIONS_OFF: z
    .string()
    .transform((text) => text.split(','))
    .pipe(z.array(z.enum(cacheProtectionNames)))
    .optional(),
});

export function readConfiguredSettings(): ConfiguredSettings {
  const env = readVariables();
  return {
    overload: { enabled: env.TRISTATE_OVERLOAD },
    disabledProtections: env.TRISTATE_CACHE_PROTECTIONS_OFF,
  };
}

const readBatchingVariable = declareVariables({ TRISTATE_ORDER_BATCHING: onOff.default(true) });

export const readBatching = (): boolean => readBatchingVariable().TRISTATE_ORDER_BATCHING;
