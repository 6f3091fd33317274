import type { DynamicModule, FactoryProvider, InjectionToken, ModuleMetadata } from '@nestjs/common';
import { ModulesContainer } from '@nestjs/core';
import { checked, ConfigurationError } from '../config/read-variables.js';

/** Options that depend on other providers, such as Nest's `ConfigService`. */
export interface AsyncOptions<Options>
  extends Pick<ModuleMetadata, 'imports'>, Pick<FactoryProvider<Options>, 'inject' | 'useFactory'> {}

export interface ConfigurableModule<Options> {
  new (): object;
  forRoot(
    ...options: Partial<Options> extends Options ? [options?: Options] : [options: Options]
  ): DynamicModule;
  forRootAsync(options: AsyncOptions<Options>): DynamicModule;
}

/**
 * Returns the base class of a global module. Unlike Nest's `ConfigurableModuleBuilder`, it completes the options once, so
 * that each provider gets the checked values under `token`.
 *
 * @param complete adds the variables and defaults to the options
 */
export function configurableModule<Options extends object>(
  token: InjectionToken,
  complete: (options: Options) => object,
): ConfigurableModule<Options> {
  const check = (options: Options): object => {
    // An option that is undefined, as from a missing variable of the user, must not replace a default.
    const given = Object.entries(options).filter(([, value]) => value !== undefined);
    return checked(() => Object.freeze(complete(Object.fromEntries(given) as Options)));
  };
  return class {
    static forRoot(options = {} as Options): DynamicModule {
      return this.forRootAsync({ useFactory: () => options });
    }

    static forRootAsync({ imports = [], inject = [], useFactory }: AsyncOptions<Options>): DynamicModule {
      const provider = {
        provide: token,
        inject: [ModulesContainer, ...inject],
        useFactory: async (modules: ModulesContainer, ...parts: unknown[]) => {
          // Nest would give each provider one of the two global modules, and silently ignore the other module's options.
          if ([...modules.values()].filter(({ metatype }) => metatype === this).length > 1)
            throw new ConfigurationError(
              `${this.name} is imported twice: keep one call of its forRoot or forRootAsync`,
            );
          return check(await useFactory(...parts));
        },
      };
      return { module: this, global: true, imports, providers: [provider], exports: [token] };
    }
  };
}
