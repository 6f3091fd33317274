import { z } from 'zod';
import { passwordCosts, type PasswordCost } from '#service-kit/auth/passwords.js';
import { declareVariables } from '#service-kit/config/read-variables.js';

export abstract class AccountConfig {
  abstract readonly passwordCost: PasswordCost;
}

const readVariables = declareVariables({ TRISTATE_PASSWORD_COST: z.enum(passwordCosts).default('full') });

export function readAccountConfig(): AccountConfig {
  const env = readVariables();
  return { passwordCost: env.TRISTATE_PASSWORD_COST };
}
