// The entry point `tristate-shop/participant`: handlers behind the fence, in a shop or in any Nest application.
export { orderAction, type OrderPayload } from '#contract/order/order-action.js';
export { Database } from '#database/postgres/database.js';
export type { Sql, Statement } from '#database/postgres/sql.js';
export { DatabaseModule, type DatabaseOptions } from '#service-kit/modules/database.module.js';
export { Audit, type Invariant } from './audit/audit.js';
export type { Action } from './branches/branch.js';
export { ParticipantModule, type ParticipantOptions } from './modules/participant.module.js';
export { participantMigrations } from './participant-migrations.js';
export type { BranchHandler } from './participant/branch-handler.js';
export { Branches, type BranchResult } from './participant/branches.js';
export { defineHandler, refuse, type HandlerDefinition, type Step } from './participant/define-handler.js';
export { Participant } from './participant/participant.js';
