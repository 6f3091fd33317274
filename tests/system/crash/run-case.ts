import type { ControlClient, Verdict } from '#client/control-client.js';
import { answersOk } from '#launcher/system/readiness.js';
import type { RunningProcess } from '#launcher/state/run-record.js';
import { checkHistory, noteRepairs } from '../../support/customer/check-history.js';
import type { TestCustomer } from '../../support/customer/test-customer.js';
import type { Product } from '../e2e/shop-client.js';
import { waitUntil } from '../e2e/wait-until.js';
import { faultAt, type CrashAction, type CrashCase } from './cases.js';
import { ProvokedTakeover } from './takeover.js';

type InvariantResult = Verdict['laws'][number];

/** A shop that is up. */
export interface RunningShop {
  readonly url: string;
  readonly control: ControlClient;
  readonly products: readonly Product[];
  /** Returns the customer that all cases share. */
  customer(): Promise<TestCustomer>;
  processes(): readonly RunningProcess[];
}

export interface CaseReport extends CrashCase {
  /** Number of effects of the fault; 0 if no order reached it. */
  readonly acted: number;
  readonly confirmed: number;
  readonly rejected: number;
  /** 3PC: transactions that had ended differently in their branches, and were repaired. */
  readonly repaired: number;
  /** From the end of the last fault until every order was final. */
  readonly settledMs: number;
  /** Errors; empty if the case has passed. */
  readonly violations: readonly string[];
}

const ordersPerCase = 10;
/** Number of orders before a takeover is provoked, while others are in flight. */
const ordersBeforeTakeover = 2;
/** Product that does not exist. */
const soldOut = 'SOLD-OUT';
/** Longer than the coordinator's lease and every time-out of the protocols. */
const pauseMs = 4_500;
const faultTtlMs = 60_000;
const timesOf: Record<CrashAction, number> = { crash: 1, pause: 1, drop: 2, duplicate: 8 };

/** Every order is final so soon after the shop is whole again. */
const finalMs = 10_000;
const wholeMs = 30_000;
const settleMs = 8_000;
/** A point that no order has reached by then is not reached. */
const reachMs = 15_000;

/** Runs a stream of orders with one fault, heals the shop, and checks all outcomes. */
export async function runCase(shop: RunningShop, crashCase: CrashCase): Promise<CaseReport> {
  const { control, products } = shop;
  await becomeWhole(shop);
  const customer = await shop.customer();
  await customer.openNewBooks({
    kinds: [crashCase.transfers === true ? 'transfer' : 'order'],
    protocols: [crashCase.protocol],
    skus: products.map(({ sku }) => sku),
    soldOut,
    deadlineMs: finalMs,
  });
  const acted = await placeUnderFault(shop, crashCase, customer);
  await becomeWhole(shop);
  const healedAtMs = performance.now();
  const violations: string[] = [];
  const orders = await customer.settle().catch((error: unknown) => {
    violations.push(error instanceof Error ? error.message : String(error));
    return [];
  });
  const settledMs = performance.now() - healedAtMs;
  let broken = await brokenInvariants(control);
  let repaired = 0;
  if (broken.length > 0 && crashCase.protocol === '3pc') {
    const gids = await repairDiverged(
      control,
      orders.flatMap(({ id }) => id ?? []),
    );
    noteRepairs(customer, gids);
    repaired = gids.length;
    if (repaired > 0) broken = await brokenInvariants(control);
  }
  violations.push(...broken.map(describeInvariant));
  if (violations.length === 0)
    violations.push(...(await checkHistory(customer, { onlyReads: true })).findings);
  const count = (status: string): number => orders.filter((order) => order.status === status).length;
  const [confirmed, rejected] = [count('CONFIRMED'), count('REJECTED')];
  return { ...crashCase, acted, confirmed, rejected, repaired, settledMs, violations };
}

/** Returns the number of effects of the fault, and always removes the fault. */
async function placeUnderFault(
  shop: RunningShop,
  { point, action }: CrashCase,
  customer: TestCustomer,
): Promise<number> {
  const { control } = shop;
  const faultAction = faultAt(point, action);
  if (faultAction === undefined) throw new Error(`${action} cannot happen at ${point}`);
  const takeover = point.startsWith('coordinator.takeover') ? await ProvokedTakeover.of(shop) : undefined;
  try {
    const { id } = await control.faults.add({
      point,
      action: faultAction,
      ttlMs: faultTtlMs,
      times: timesOf[action],
      ...(action === 'pause' && { durationMs: pauseMs }),
    });
    await customer.place(ordersPerCase, (placed) => {
      if (placed === ordersBeforeTakeover) takeover?.silence();
    });
    return await timesActed(control, id);
  } finally {
    takeover?.kill();
    await control.faults.clearAll();
  }
}

/** Number of effects of a fault. Decisions and takeovers can follow after the responses to the orders. */
async function timesActed(control: ControlClient, id: string): Promise<number> {
  try {
    return await waitUntil(`fault ${id}`, reachMs, async () => {
      const { faults, ended } = await control.faults.list();
      const fault = [...faults, ...ended].find((candidate) => candidate.id === id);
      return fault?.acted === 0 ? undefined : fault?.acted;
    });
  } catch {
    // No order reached the fault, as the report shows.
    return 0;
  }
}

/** Waits until every process responds and has received the current faults. */
export async function becomeWhole(shop: RunningShop): Promise<void> {
  let silent: string[] = [];
  await waitUntil(
    'a shop whose processes all answer',
    wholeMs,
    async () => {
      const services = shop.processes().filter(({ kind }) => kind === 'service');
      const ready = await Promise.all(services.map(({ port }) => answersOk(port, '/readyz')));
      silent = services.filter((_, index) => ready[index] !== true).map(({ name }) => name);
      if (silent.length > 0 || services.length <= 1) return undefined;
      silent = await listUnreached(shop.control);
      return silent.length === 0 ? true : undefined;
    },
    () => `No answer from ${silent.join(', ')}`,
  );
}

/** The processes that do not know the latest faults and settings. */
async function listUnreached({ settings }: ControlClient): Promise<string[]> {
  const view = await settings.read().catch(() => undefined);
  return view?.unreached ?? ['control-plane'];
}

/** The check needs all databases, which may still recover from the fault. */
export async function brokenInvariants(control: ControlClient): Promise<InvariantResult[]> {
  let last = '';
  const { laws } = await waitUntil(
    'the invariants can be checked',
    wholeMs,
    () =>
      control.invariants(settleMs).catch((error: unknown) => {
        last = String(error);
        return undefined;
      }),
    () => last,
  );
  return laws.filter(({ ok }) => !ok);
}

async function repairDiverged(control: ControlClient, gids: readonly string[]): Promise<string[]> {
  const repaired: string[] = [];
  for (const gid of gids) {
    const { log } = await control.transaction(gid);
    if (!log.some(({ kind }) => kind === 'diverged')) continue;
    await control.repair(gid);
    repaired.push(gid);
  }
  return repaired;
}

function describeInvariant({ name, expected, actual }: InvariantResult): string {
  return `${name}: expected ${expected}, found ${actual}`;
}
