// The entry point `tristate-shop/initiator`: for a service in the shop that begins transactions.
export { debitAccountAction, reserveStockAction } from '#contract/order/actions.js';
export { branchOf } from './branches/branch.js';
export { IdempotencyKey, threeStates } from './client/three-states.js';
export { Transactions, type TransactionView } from './initiator/transactions.js';
export { CoordinatorClientModule } from './modules/coordinator-client.module.js';
export { InitiatorModule, type InitiatorOptions } from './modules/initiator.module.js';
export { initiatorMigrations } from './participant-migrations.js';
