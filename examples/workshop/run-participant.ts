import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  defineHandler,
  ParticipantModule,
  participantMigrations,
  type HandlerDefinition,
  type Invariant,
  type OrderPayload,
} from 'tristate-shop/participant';
import {
  AdmissionModule,
  AuthModule,
  DatabaseModule,
  FaultsModule,
  HeartbeatsModule,
  serve,
  ServiceAdapter,
  ServiceModule,
  startOptions,
  TransportModule,
} from 'tristate-shop/service';

/** The tables of a service, and the rules that their rows must obey. */
export interface Books {
  /** A folder, relative to the root of the project. */
  readonly migrations?: string;
  readonly invariants: readonly Invariant[];
}

/** Starts a service that adds one branch to each order, and has no routes. examples/shipping shows a complete service. */
export async function runParticipant(
  handler: HandlerDefinition<OrderPayload>,
  { migrations, invariants }: Books = { invariants: [] },
): Promise<void> {
  @Module({
    imports: [
      ServiceModule.forRoot({ name: handler.action.participant }),
      DatabaseModule.forRoot({ migrations: participantMigrations(handler.schema, migrations) }),
      AuthModule.forRoot(),
      AdmissionModule.forRoot(),
      TransportModule.forRoot(),
      HeartbeatsModule.forRoot(),
      FaultsModule.forRoot(),
      ParticipantModule.forRoot({ handlers: [defineHandler(handler)], invariants }),
    ],
  })
  class AppModule {}

  await serve(await NestFactory.create(AppModule, new ServiceAdapter(), startOptions()));
}
