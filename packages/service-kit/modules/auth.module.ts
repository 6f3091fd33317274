import { Module } from '@nestjs/common';
import { SessionTokens } from '#database/consistency/session-token.js';
import { Sessions } from '#database/consistency/sessions.js';
import { ContextDatabases } from '#database/contexts/context-databases.js';
import { Callers } from '../auth/callers.js';
import { Tokens } from '../auth/tokens.js';
import { readConsistencyConfig } from '../config/consistency-config.js';
import { InstanceConfig } from '../config/instance-config.js';
import {
  AuthConfig,
  readAuthConfig,
  readSecrets,
  Secrets,
  type AuthOptions,
} from '../config/read-secrets.js';
import { checked } from '../config/read-variables.js';
import { optional, typedFactory } from '../process/typed-factory.js';
import { configurableModule } from './configurable-module.js';

/** Verifies customers' tokens and sessions, the admin token, and the keys of other services. The guards need it. */
@Module({
  providers: [
    typedFactory({
      provide: Secrets,
      inject: [AuthConfig, InstanceConfig],
      useFactory: ({ secretsFolder }, { service }) => checked(() => readSecrets(secretsFolder, service)),
    }),
    typedFactory({
      provide: Tokens,
      inject: [Secrets],
      useFactory: ({ tokenKey, tokenPublicKey }) => new Tokens(tokenKey, tokenPublicKey),
    }),
    typedFactory({
      provide: Callers,
      inject: [Secrets, InstanceConfig],
      useFactory: ({ callers }, { services }) => new Callers(callers, services),
    }),
    typedFactory({
      provide: Sessions,
      inject: [Secrets, Tokens, InstanceConfig, optional(ContextDatabases)],
      useFactory: ({ sessionKey, serviceKey }, tokens, { stage }, databases) =>
        new Sessions(
          databases?.clusters ?? [],
          { ...readConsistencyConfig(), stage, hasKey: sessionKey !== undefined },
          new SessionTokens(sessionKey ?? serviceKey),
          (bearer) => tokens.accountOf(bearer),
        ),
    }),
  ],
  exports: [Secrets, Tokens, Callers, Sessions],
})
export class AuthModule extends configurableModule<AuthOptions>(AuthConfig, readAuthConfig) {}
