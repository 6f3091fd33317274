import { Module, type OnModuleInit } from '@nestjs/common';
import type { OrderPayload } from '#contract/order/order-action.js';
import { runProcess } from '#service-kit/process/run-process.js';
import { Audit, type Invariant } from '#transactions/audit/audit.js';
import { participantMigrations } from '#transactions/participant-migrations.js';
import { defineHandler, type HandlerDefinition } from '#transactions/participant/define-handler.js';
import { Participant } from '#transactions/participant/participant.js';
import { participation } from '#transactions/participation.js';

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
  @Module({})
  class BranchModule implements OnModuleInit {
    constructor(
      private readonly participant: Participant,
      private readonly audit: Audit,
    ) {}

    onModuleInit(): void {
      this.participant.register(defineHandler(handler));
      for (const invariant of invariants) this.audit.addInvariant(invariant);
    }
  }

  await runProcess({
    name: handler.action.participant,
    migrations: participantMigrations(handler.schema, migrations),
    extension: participation,
    modules: () => [BranchModule],
  });
}
