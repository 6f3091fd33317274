import { z } from 'zod';
import { passwordCosts, type PasswordCost } from '#service-kit/auth/passwords.js';
import { readVariables } from '#service-kit/config/read-variables.js';

export abstract class AccountConfig {
  abstract readonly passwordCost: PasswordCost;
}

export function readAccountConfig(): AccountConfig {
  const env = readVariables({ TRISTATE_PASSWORD_COST: z.enum(passwordCosts).default('full') });
  return { passwordCost: env.TRISTATE_PASSWORD_COST };
}
