import type { FaultPlan } from './kernel/fault-plan.js';
import type { World } from './kernel/world.js';

export interface ScheduleCounts {
  readonly committed: number;
  readonly aborted: number;
  /** 3PC: transactions that diverged, were detected, and were repaired. */
  readonly diverged: number;
  /** Those of them that the repair had to undo. */
  readonly undone: number;
  /** Requests that were refused because of an overload. */
  readonly refused: number;
  /** Orders of `none` whose branches have different outcomes; transfers of 3PC too, if no repair is possible. */
  readonly broken: number;
  /** Number of statements that executed a batch of several branches. */
  readonly batches: number;
  /** Number of database commits lost in failovers, because the replica had not confirmed them yet. */
  readonly lostCommits?: number;
}

/** The execution of one schedule: a seeded sequence of faults, together with either orders or transfers. */
export interface Play {
  /** @throws Error if an invariant is violated */
  run(): void;
  count(): ScheduleCounts;
}

/** After the end of the faults, all transactions must end within this time. */
export const healingMs = 30_000;
const repairEveryMs = 500;
/** The faults return for the first requests of an operator. */
const faultyRepairs = 6;
const maxRepairs = 40;

interface Repairable {
  divergences(): number[];
  repair(gid: number): void;
}

/** Requests the repair of each diverged transaction, at first under faults. */
export function operateRepairs(
  world: World,
  shop: Repairable,
  faults: FaultPlan,
  isQuiet: () => boolean,
): void {
  const isRepaired = (): boolean => shop.divergences().length === 0;
  const deliverLateMessages = (): void => {
    world.heal();
    world.run(world.nowMs + healingMs, isQuiet);
  };
  world.disturb(faults);
  for (let round = 0; round < maxRepairs; round++) {
    if (round === faultyRepairs) world.heal();
    for (const gid of shop.divergences()) shop.repair(gid);
    world.run(world.nowMs + repairEveryMs, isRepaired);
    if (!isRepaired()) continue;
    deliverLateMessages();
    // Check again, because a failover may have lost a `repaired` record that no replica had. If so, the next round
    // repeats the repair.
    if (isRepaired()) return;
  }
  deliverLateMessages();
}
