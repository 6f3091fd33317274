/**
 * Executes a generated set of test runs that together cover the required combinations of features, such as stage,
 * database layout and fault. Set TRISTATE_COMBINATION_SEED to generate a different set.
 */
import { it, jest } from '@jest/globals';
import { coveringSet } from '../combinations/covering-set.js';
import { describePlan } from '../combinations/plan.js';
import { expectSafeRun } from '../combinations/play-plan.js';

jest.setTimeout(3_600_000);

const seed = Number(process.env['TRISTATE_COMBINATION_SEED'] ?? 1);
const runs = coveringSet(seed).map((plan, index) => {
  const name = `run-${String(index + 1).padStart(2, '0')}`;
  return [name, describePlan(plan), plan, index] as const;
});

it.each(runs)('%s with %s', async (name, _, plan, index) => {
  const command = `TRISTATE_COMBINATION_SEED=${seed} npm test -- on-demand/combinations -t ${name}`;
  await expectSafeRun(plan, seed * 1_000 + index, command);
});
