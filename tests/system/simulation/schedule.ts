import type { CommitProtocolName } from '#protocols/commit/catalogue.js';
import { drawFaults } from './faults/draw-faults.js';
import { reductionsOf, withoutParts, type Drawn, type Reduction } from './faults/reductions.js';
import { Coverage } from './kernel/coverage.js';
import type { FaultPlan } from './kernel/fault-plan.js';
import { Random } from './kernel/random.js';
import { World } from './kernel/world.js';
import { Violation, type Invariant } from './invariants/violation.js';
import { healingMs, operateRepairs, type Play, type ScheduleCounts } from './play.js';
import { drawOutages, drawShop } from './shop/draw-shop.js';
import { Shop } from './shop/shop.js';
import { Bank } from './transfers/bank.js';
import { playTransfers } from './transfers/transfer-schedule.js';

/** Identifies a schedule. With the same code, it always has the same result. */
export interface ScheduleName {
  readonly protocol: CommitProtocolName;
  readonly seed: number;
  /** Transfers between accounts take the place of the orders. */
  readonly transfers?: boolean | undefined;
  /** Omitted parts, to test whether the schedule still fails without them. */
  readonly without: readonly Reduction[];
}

export interface ScheduleOptions {
  readonly coverage?: Coverage;
  /** Whether to record the history. */
  readonly isTold?: boolean;
}

export interface ScheduleResult extends ScheduleCounts {
  readonly violation: { readonly invariant: Invariant; readonly message: string } | undefined;
  readonly history: readonly string[];
}

/** Maximal duration of the faults. */
const maxFaultyMs = 7_000;

const streams = { shop: 1, faults: 2, network: 3, choices: 4, outages: 5 } as const;

function draw({ protocol, seed, transfers }: ScheduleName): Drawn & { faultyMs: number } {
  const random = new Random(seed, streams.faults);
  const faultyMs = random.between(300, maxFaultyMs);
  const shop = drawShop(new Random(seed, streams.shop), protocol);
  const hasOutages = transfers !== true && protocol !== 'none';
  return {
    shop: { ...shop, outages: hasOutages ? drawOutages(new Random(seed, streams.outages), shop) : undefined },
    faults: drawFaults(random, protocol, faultyMs, transfers),
    faultyMs,
  };
}

/** Parts of a schedule that can be omitted. */
export function reductionsOfSchedule(name: ScheduleName): Reduction[] {
  return reductionsOf(draw(name));
}

/**
 * Runs a schedule: first orders under faults, then the healed shop, in which every transaction must end. Call it inside
 * of `inOwnTurn`.
 */
export function runSchedule(
  name: ScheduleName,
  { coverage = new Coverage(), isTold = false }: ScheduleOptions = {},
): ScheduleResult {
  const { protocol, seed, without } = name;
  const drawn = draw(name);
  const { faultyMs } = drawn;
  const { shop: plan, faults } = withoutParts(drawn, without);
  const world = new World(new Random(seed, streams.network), coverage, isTold);
  const choices = new Random(seed, streams.choices);
  const play =
    name.transfers === true
      ? playTransfers(world, new Bank(world, choices, plan), faults, faultyMs)
      : playOrders(world, new Shop(world, choices, plan), { protocol, faults, faultyMs });
  let violation: ScheduleResult['violation'];
  try {
    play.run();
  } catch (error) {
    // A failed assertion in a protocol is also a violation.
    const invariant = error instanceof Violation ? error.invariant : 'the protocol goes on';
    violation = { invariant, message: error instanceof Error ? error.message : String(error) };
    world.logLine(violation.message);
  }
  return { ...play.count(), violation, history: world.history };
}

function playOrders(
  world: World,
  shop: Shop,
  { protocol, faults, faultyMs }: { protocol: CommitProtocolName; faults: FaultPlan; faultyMs: number },
): Play {
  const run = (): void => {
    world.disturb(faults);
    shop.open();
    world.run(faultyMs, () => shop.isQuiet);
    world.heal();
    world.run(world.nowMs + healingMs, () => shop.isQuiet);
    requireEnd(shop);
    repairAll(world, shop, faults);
    requireEnd(shop);
    shop.invariants.checkAllRows();
    shop.checkPromises();
  };
  const count = (): ScheduleCounts => {
    const { committed, aborted, diverged } = shop.invariants;
    const broken = protocol === 'none' ? brokenOrders(shop) : 0;
    const batches = shop.databases.reduce((sum, { sharedStatements }) => sum + sharedStatements, 0);
    const undone = [...diverged].filter((gid) => shop.log.has(gid, 'undoing')).length;
    return {
      committed,
      aborted,
      diverged: diverged.size,
      undone,
      refused: shop.customers.refused,
      broken,
      batches,
      lostCommits: shop.clusters.reduce((sum, { lostCommits }) => sum + lostCommits, 0),
    };
  };
  return { run, count };
}

function requireEnd(shop: Shop): void {
  const { pending } = shop.invariants;
  if (pending.size > 0)
    throw new Violation(
      'every order ends',
      `${[...pending].join(', ')} are PENDING for ${healingMs} ms after healing`,
    );
  const unsettled = shop.unsettled();
  if (unsettled !== undefined)
    throw new Violation('nothing stays locked or reserved', `${unsettled} ${healingMs} ms after healing`);
}

/** Diverged transactions are in the log, and are repaired by command until all branches agree. */
function repairAll(world: World, shop: Shop, faults: FaultPlan): void {
  const { diverged } = shop.invariants;
  for (const gid of diverged) {
    if (!hasOneOutcome(shop, gid) && !shop.log.has(gid, 'diverged'))
      throw new Violation('a divergence is known', `${describe(shop, gid)}, and the log does not say so`);
  }
  if (shop.divergences().length === 0) return;
  operateRepairs(world, shop, faults, () => shop.isQuiet);
  for (const gid of diverged) {
    if (!hasOneOutcome(shop, gid) || shop.divergences().includes(gid))
      throw new Violation('a repair ends with one outcome', `${describe(shop, gid)} after its repair`);
  }
}

function hasOneOutcome(shop: Shop, gid: number): boolean {
  const states = shop.invariants.statesOf(gid);
  return states.every((state) => state === 'applied') || !states.includes('applied');
}

function describe(shop: Shop, gid: number): string {
  return `${gid} has ${shop.invariants.statesOf(gid).join(', ')}`;
}

function brokenOrders(shop: Shop): number {
  return shop.transactions.filter(({ gid }) => {
    const states = shop.invariants.statesOf(gid);
    return states.includes('applied') && states.some((state) => state !== 'applied');
  }).length;
}
