import type { Abstract, FactoryProvider } from '@nestjs/common';

type Instances<Tokens> = {
  [Index in keyof Tokens]: Tokens[Index] extends Abstract<infer Value> ? Value : never;
};

/**
 * Nest's factory provider, checked by the compiler: the factory's parameters have the types of `inject`, and its result
 * has the type of `provide`. For classes without decorators, such as those of a domain.
 */
export function typedFactory<Value, Tokens extends readonly Abstract<unknown>[]>(provider: {
  provide: Abstract<Value>;
  inject: [...Tokens];
  useFactory: (...parts: Instances<Tokens>) => NoInfer<Value>;
}): FactoryProvider<Value> {
  return provider;
}
