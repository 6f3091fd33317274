import { availableParallelism, totalmem } from 'node:os';
import { readVersion } from '#bootstrap/folders.mjs';
import type {
  ExperimentEvent,
  ExperimentReport,
  TrialPhase,
  TrialReport,
} from '#contract/console/experiment.js';
import type { Experiment, Variant } from './file/experiment.js';
import { judge } from './judge.js';
import type { ShopProvider } from './shop/experiment-shop.js';
import { runTrialIn } from './trial/run-trial.js';

export const settleMs = {
  /** The order service resumes the orders of a crashed instance within this time. */
  usual: 15_000,
  /** A pending order breaks an invariant after 30 s. */
  forInvariants: 31_000,
} as const;

/** These leave nothing in a shop that would change its next trial. */
const tracelessVerbs = new Set(['slow', 'fail', 'drain', 'settings', 'balance']);

/** Every second round runs backwards, so that a machine that gets slower or faster favours no variant. */
export function orderOfTrials<T>(variants: readonly T[], rounds: number): { variant: T; round: number }[] {
  return Array.from({ length: rounds }, (_, index) =>
    (index % 2 === 0 ? variants : variants.toReversed()).map((variant) => ({ variant, round: index + 1 })),
  ).flat();
}

/** Runs all trials of an experiment that its shops have checked. */
export async function runExperiment(
  experiment: Experiment,
  shops: ShopProvider,
  emit: (event: ExperimentEvent) => void,
): Promise<ExperimentReport> {
  const { question, about, source, rounds, figures, expectations } = experiment;
  const report = (phase: TrialPhase, detail: string): void => emit({ kind: 'phase', phase, detail });
  const checksInvariants = expectations.some(({ kind }) => kind === 'invariants');
  const options = {
    figures,
    report,
    settleMs: checksInvariants ? settleMs.forInvariants : settleMs.usual,
  };
  const order = orderOfTrials(experiment.variants, rounds);
  const done: { variant: Variant; stage: number; trial: TrialReport }[] = [];
  for (const { variant, round } of order) {
    emit({ kind: 'trial', number: done.length + 1, of: order.length, variant: variant.name, round });
    const { report: trial, stage } = await runTrialIn(shops, variant, options);
    done.push({ variant, stage, trial });
    if (isAsNew(variant, trial) && done.length < order.length) continue;
    report('stop', '');
    await shops.discard();
  }
  const variants = experiment.variants.map((variant) => {
    const own = done.filter((one) => one.variant === variant);
    return { name: variant.name, stage: own[0]?.stage ?? 0, trials: own.map(({ trial }) => trial) };
  });
  return {
    question,
    ...(about !== undefined && { about }),
    file: { name: source.name, text: source.text },
    ...describeRecording(),
    ...(shops.target !== undefined && { target: shops.target }),
    rounds,
    variants,
    ...judge(experiment, variants),
  };
}

function isAsNew({ steps }: Variant, { invariants, doubts, figures }: TrialReport): boolean {
  const isWhole = invariants?.ok === true && doubts.length === 0 && (figures['half-done-orders'] ?? 0) === 0;
  return isWhole && steps.every(({ action }) => tracelessVerbs.has(action.verb));
}

export function describeRecording(): Pick<ExperimentReport, 'recordedAt' | 'version' | 'machine'> {
  return {
    recordedAt: new Date().toISOString(),
    version: readVersion(),
    machine: { cores: availableParallelism(), memoryMb: Math.round(totalmem() / 1_048_576) },
  };
}
