import { z } from 'zod';

import { Failure } from '#client/failure.js';
import { clientStrategies, type ClientStrategy } from '#protocols/balancing/strategy.js';
import type { Act, Lab, Verdict } from '../shared/lab.js';
import type { CompareResult } from './compare-result.js';
import { compareScenarioNames, type CompareScenarioName } from './compare-scenario.js';
import { runCompare, type CompareStep } from './run-compare.js';

export interface BalancingResult {
  readonly results: readonly CompareResult[];
}

export type BalancingEvent =
  | CompareStep
  | Act<'scenario', CompareResult>
  | Verdict<
      'lowest-p99',
      {
        readonly scenario: CompareScenarioName;
        readonly strategies: readonly ClientStrategy[];
        readonly p99Ms: number;
      }
    >
  | Verdict<'no-winner', { readonly scenario: CompareScenarioName }>
  | Verdict<'unknown', { readonly scenario: CompareScenarioName }>;

const params = z.strictObject({
  scenario: z.enum([...compareScenarioNames, 'all']).default('one-slow'),
  strategies: z
    .array(z.enum(clientStrategies))
    .min(1)
    .default(clientStrategies.filter((strategy) => strategy !== 'pinned')),
  rounds: z.int().min(1).max(20).optional(),
  seconds: z.int().min(1).max(60).optional().meta({ unit: 's' }),
  rate: z.int().min(1).max(5_000).default(560).meta({ unit: '/s' }),
  seed: z.int().min(0).max(0x7fffffff).default(1),
});

/** Sends the same load through each strategy to the same back ends, which the lab starts itself. */
export const balancingLab: Lab<typeof params, BalancingEvent, BalancingResult> = {
  id: 'balancing',
  params,
  needs: ['nginx'],

  async run(host, { scenario: chosen, ...options }, emit) {
    const ending = new AbortController();
    const compareAll = async (): Promise<CompareResult[]> => {
      const results: CompareResult[] = [];
      for (const scenario of chosen === 'all' ? compareScenarioNames : [chosen]) {
        const result = await runCompare({ ...options, scenario, emit, signal: ending.signal });
        emit({ kind: 'act', code: 'scenario', ...result });
        results.push(result);
      }
      return results;
    };
    const comparison = compareAll();
    host.defer(async () => {
      ending.abort(new Failure('The comparison was interrupted.'));
      // The end of the comparison stops nginx and the back ends.
      await comparison.catch(() => undefined);
    });
    return { results: await comparison };
  },

  judge: ({ results }) =>
    results.map(({ scenario, rows, outcome, winners }) => {
      const verdict = { kind: 'verdict', scenario } as const;
      if (outcome === 'unknown') return { ...verdict, code: 'unknown', ok: false };
      const best = winners.flatMap((winner) => rows.filter(({ strategy }) => strategy === winner));
      if (best[0] === undefined) return { ...verdict, code: 'no-winner', ok: true };
      const strategies = best.map(({ strategy }) => strategy);
      return {
        ...verdict,
        code: 'lowest-p99',
        ok: true,
        strategies,
        p99Ms: Math.min(...best.map(({ p99Ms }) => p99Ms)),
      };
    }),
};
