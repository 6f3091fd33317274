/**
 * Tests one fixed combination of features and faults, as part of the regular tests for every code change.
 * on-demand/combinations.test.ts runs the full set of combinations.
 */
import { it, jest } from '@jest/globals';
import { describePlan, type Plan } from '../crash/combinations/plan.js';
import { expectSafeRun } from '../crash/combinations/play-plan.js';

jest.setTimeout(900_000);

const sample: Plan = {
  servers: 'own',
  replicas: 1,
  visits: [
    {
      stage: 9,
      layout: 'separate',
      synchronous: 'flush',
      service: 'none',
      faults: ['replicas-then-primary'],
    },
    {
      stage: 10,
      layout: 'shared',
      synchronous: 'flush',
      service: 'shipping',
      evolve: { interruptions: [{ kind: 'kill-launcher', point: 'evolve.fence.after' }], resume: 'bare' },
      faults: ['kill-coordinator'],
    },
  ],
};

it(`keeps all data with ${describePlan(sample)}`, async () => {
  await expectSafeRun(sample, 1, 'npm test -- samples/combinations');
});
