import type { Abstract, FactoryProvider } from '@nestjs/common';

interface OptionalToken<Value> {
  readonly token: Abstract<Value>;
  readonly optional: true;
}

/** The factory gets undefined if no module provides the token. */
export const optional = <Value>(token: Abstract<Value>): OptionalToken<Value> => ({ token, optional: true });

type Instances<Tokens> = {
  [Index in keyof Tokens]: Tokens[Index] extends OptionalToken<infer Value>
    ? Value | undefined
    : Tokens[Index] extends Abstract<infer Value>
      ? Value
      : never;
};

/**
 * Nest's factory provider, checked by the compiler: the factory's parameters have the types of `inject`, and its result
 * has the type of `provide`. For classes without decorators, such as those of a domain. A factory returns undefined
 * for a part that the stage lacks.
 */
export function typedFactory<
  Value,
  Tokens extends readonly (Abstract<unknown> | OptionalToken<unknown>)[],
>(provider: {
  provide: Abstract<Value>;
  inject: [...Tokens];
  useFactory: (...parts: Instances<Tokens>) => NoInfer<Value | undefined | Promise<Value | undefined>>;
}): FactoryProvider<Value | undefined> {
  return provider;
}
