import { beforeAll, expect, it } from '@jest/globals';
import { findStateFolder } from '#launcher/state/state-folder.js';
import type { TestShop } from '../e2e/shop.js';
import { sampleOf } from '../../support/run/runs-all.js';
import { nameOf, type CrashCase } from './cases.js';
import { runCase, type RunningShop } from './run-case.js';
import { openShop } from './running-shop.js';

/**
 * A slice of what `npm run crash` goes through: of each protocol the moments around its decision, with each kind of
 * fault. Whatever happens there, every order ends, and no money and no goods are lost. A sample has every second
 * case; these have each protocol, each kind of fault, and a transfer.
 */
const cases: readonly CrashCase[] = [
  { protocol: 'saga', point: 'coordinator.decision.after-log', action: 'crash' },
  { protocol: 'saga', point: 'account.apply.before-reply', action: 'drop' },
  { protocol: 'tcc', point: 'coordinator.decision.before-log', action: 'crash' },
  { protocol: 'tcc', point: 'inventory.confirm.after-log', action: 'crash' },
  { protocol: '2pc', point: 'coordinator.decision.after-log', action: 'pause' },
  { protocol: '2pc', point: 'account.prepare.after-log', action: 'crash' },
  { protocol: '2pc', point: 'coordinator.commit.before-send', action: 'duplicate' },
  { protocol: '3pc', point: 'coordinator.pre-commit.after-log', action: 'crash' },
  { protocol: '3pc', point: 'order.do-commit.after-receive', action: 'drop' },
  { protocol: '2pc', point: 'coordinator.takeover.after-log', action: 'crash' },
  { protocol: 'tcc', point: 'coordinator.decision.after-log', action: 'crash', transfers: true },
];

export function describeFailpoints(shop: () => TestShop): void {
  let runningShop: RunningShop;

  beforeAll(async () => {
    const state = findStateFolder(shop().stateFolder);
    if (state === undefined) throw new Error('the shop has no state folder');
    runningShop = await openShop(state);
  });

  it.each(sampleOf(cases, 2).map((one) => [nameOf(one), one] as const))('%s', async (_, one) => {
    const report = await runCase(runningShop, one);
    expect(report.violations).toEqual([]);
    expect(report.acted).toBeGreaterThan(0);
    expect(report.confirmed + report.rejected).toBe(10);
  });
}
