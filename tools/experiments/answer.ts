import type { ExperimentReport } from '#contract/console/experiment.js';
import { formatMedian } from '#rendering/figure-text.js';
import { chineseOutcomeWords } from './chinese-outcome.js';
import { solved } from './file/exercises.js';
import type { AnswerPart, Experiment } from './file/experiment.js';
import { describeOutcome, describeReservations, outcomeWords, type JudgedReport } from './outcome-text.js';

/**
 * Appended to a report's answer if the answer quotes a figure that other programs on the machine may have distorted.
 */
const busyRemarks = { en: ' (Measured on a busy machine.)', zh: '（测量时机器很忙。）' } as const;

/**
 * Adds the answer to the experiment's question, with which a report begins. If the expectations hold, this is the
 * `answer` text of the experiment file. Otherwise, or if that text is missing or cannot be filled in, it is a generated
 * sentence about the outcome.
 */
export function withAnswer(
  { answer, isExercise, zh: head }: Experiment,
  report: JudgedReport,
): ExperimentReport {
  const [en, zh] = (['en', 'zh'] as const).map((language) =>
    report.verdict === 'holds' ? fillIn(answer[language], report, busyRemarks[language]) : undefined,
  );
  const { question, ...rest } = report;
  const chinese = zh ?? en ?? describeOutcome(report, chineseOutcomeWords);
  const opening = isExercise && report.verdict === 'holds' ? solved : { en: '', zh: '' };
  return {
    question,
    answer:
      opening.en + (en ?? describeOutcome(report, outcomeWords)) + describeReservations(report, outcomeWords),
    zh: {
      answer: opening.zh + chinese + describeReservations(report, chineseOutcomeWords),
      ...(head && { question: head.question }),
    },
    ...rest,
  };
}

/**
 * Replaces the placeholders of an answer with measured figures. Returns undefined if one of these figures was not
 * measured, because the sentence would be incomplete.
 */
function fillIn(
  parts: readonly AnswerPart[] | undefined,
  { figures, variants }: JudgedReport,
  busyRemark: string,
): string | undefined {
  if (parts === undefined) return undefined;
  let remark = '';
  const texts = parts.map((part) => {
    if (typeof part === 'string') return part;
    const figure = figures.find(({ key }) => key === part.key);
    const spread = figure?.spreads[variants.findIndex(({ name }) => name === part.variant)];
    if (spread?.isDoubtful) remark = busyRemark;
    return figure && spread ? formatMedian(spread, figure.unit) : undefined;
  });
  return texts.includes(undefined) ? undefined : texts.join('') + remark;
}
