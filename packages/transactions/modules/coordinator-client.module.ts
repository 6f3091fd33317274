import { Module } from '@nestjs/common';
import {
  readTransactionsConfig,
  TransactionsConfig,
  type TransactionsOptions,
} from '#service-kit/config/transactions-config.js';
import { configurableModule } from '#service-kit/modules/configurable-module.js';
import { CallsModule } from '#service-kit/modules/calls.module.js';
import { CoordinatorClient, coordinatorClientProvider } from '../client/coordinator-client.js';

/** For a service that begins transactions. `CoordinatorClient` is undefined in a shop without a coordinator. */
@Module({
  imports: [CallsModule],
  providers: [coordinatorClientProvider],
  exports: [CoordinatorClient],
})
export class CoordinatorClientModule extends configurableModule<TransactionsOptions>(
  TransactionsConfig,
  readTransactionsConfig,
) {}
