import type { Doubt, ExperimentReport, TrialReport } from '#contract/console/experiment.js';
import { withAnswer } from './answer.js';
import { readExperiment } from './file/read-experiment.js';
import { Source } from './file/source.js';
import { judge } from './judge.js';
import { describeRecording } from './run-experiment.js';

export const neverActed: Doubt = { code: 'never-acted', text: 'The step never acted.' };

export function newTrialForTest(
  figures: TrialReport['figures'],
  more: Partial<TrialReport> = {},
): TrialReport {
  const outcomes = { success: [1], failure: [0], timeout: [0] };
  const course = { durationMs: 1_000, binMs: 1_000, outcomes, p99Ms: [1], servedBy: {}, marks: [] };
  return { figures, course, invariants: { ok: true, count: 1, broken: [] }, doubts: [], ...more };
}

/** Judges given trials by the expectations of a file. */
export function newReportForTest(text: string, trials: Record<string, TrialReport[]>): ExperimentReport {
  const experiment = readExperiment(new Source('x.yaml', text));
  const { question, about = '', rounds } = experiment;
  const variants = Object.entries(trials).map(([name, own]) => ({ name, stage: 10, trials: own }));
  const file = { name: 'x.yaml', text };
  const judged = judge(experiment, variants);
  return withAnswer(experiment, {
    question,
    about,
    file,
    rounds,
    variants,
    ...describeRecording(),
    ...judged,
  });
}
