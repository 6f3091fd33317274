import type { FaultPlan } from '../kernel/fault-plan.js';
import type { World } from '../kernel/world.js';
import { Violation } from '../invariants/violation.js';
import { healingMs, operateRepairs, type Play, type ScheduleCounts } from '../play.js';
import { indexOfGid } from '../shop/orders-to-place.js';
import { withStatus } from './account-database.js';
import type { Bank } from './bank.js';

/** Transfers under faults, then the healed bank, in which every transfer must end. */
export function playTransfers(world: World, bank: Bank, faults: FaultPlan, faultyMs: number): Play {
  const isQuiet = (): boolean => bank.unsettled() === undefined;
  const run = (): void => {
    world.disturb(faults);
    bank.open();
    world.run(faultyMs, isQuiet);
    world.heal();
    world.run(world.nowMs + healingMs, isQuiet);
    const unsettled = bank.unsettled();
    if (unsettled !== undefined)
      throw new Violation('nothing stays locked or reserved', `${unsettled} ${healingMs} ms after healing`);
    if (bank.divergences().length > 0) operateRepairs(world, bank, faults, isQuiet);
    bank.invariants.checkEnd();
  };
  return { run, count: () => countsOf(bank) };
}

function countsOf({ accounts, log, invariants, customers }: Bank): ScheduleCounts {
  const transfers = accounts.all('transfer');
  const withRecord = (kind: 'diverged' | 'undoing'): number =>
    transfers.filter(({ id }) => log.has(indexOfGid(id), kind) && log.has(indexOfGid(id), 'repaired')).length;
  const statuses = transfers.map((transfer) => withStatus(transfer).status);
  return {
    committed: statuses.filter((status) => status === 'CONFIRMED').length,
    aborted: statuses.filter((status) => status === 'REJECTED').length,
    diverged: withRecord('diverged'),
    undone: withRecord('undoing'),
    refused: customers.refused,
    batches: 0,
    broken: transfers.filter((transfer) => invariants.isHalfDone(transfer)).length,
  };
}
