import type { ExperimentReport } from '#contract/console/experiment.js';
import { formatMedian } from '#pictures/figure-text.js';
import { describeOutcome, type JudgedReport } from '#pictures/outcome-text.js';
import type { AnswerPart, Experiment } from './file/experiment.js';

/** Adds the sentence with which a report begins. It is the file's answer only if the expectations hold. */
export function withAnswer({ answer }: Experiment, report: JudgedReport): ExperimentReport {
  const [en, zh] = [answer?.en, answer?.zh].map((parts) =>
    parts !== undefined && report.verdict === 'holds' ? fillIn(parts, report) : undefined,
  );
  const { question, ...rest } = report;
  const fileAnswer = { ...(en !== undefined && { en }), ...(zh !== undefined && { zh }) };
  return { question, answer: en ?? describeOutcome(report), fileAnswer, ...rest };
}

/** Returns undefined if a placeholder's figure was not measured, because the answer would have a gap. */
function fillIn(parts: readonly AnswerPart[], { figures, variants }: JudgedReport): string | undefined {
  const texts = parts.map((part) => {
    if (typeof part === 'string') return part;
    const figure = figures.find(({ key }) => key === part.key);
    const spread = figure?.spreads[variants.findIndex(({ name }) => name === part.variant)];
    return figure && spread ? formatMedian(spread, figure.unit) : undefined;
  });
  return texts.includes(undefined) ? undefined : texts.join('');
}
