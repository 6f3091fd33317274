import type { CustomerCase, StoryLine } from '#contract/console/customer-case.js';
import type { ExperimentReport } from '#contract/console/experiment.js';

const english = {
  example: 'One example',
  story: 'What the customer saw',
  books: 'What the databases show',
  key: 'key',
  clock: 'Times count from the start of the measurement.',
  round: (round: number): string => `round ${round}`,
  hits: (step: string, hits: number): string =>
    `Orders met “${step}” ${hits === 1 ? 'once' : `${hits} times`}.`,
  heading: (label: string, title: string): string => `${label}: ${title}`,
};

/** The headings around a case, for the terminal, the HTML report and the console. */
export const caseWords: Readonly<Record<'en' | 'zh', typeof english>> = {
  en: english,
  zh: {
    example: '一个实例',
    story: '顾客看到了什么',
    books: '数据库里记了什么',
    key: '幂等键',
    clock: '时间从测量开始时算起。',
    round: (round) => `第 ${round} 轮`,
    hits: (step, hits) => `订单遇到“${step}”共 ${hits} 次。`,
    heading: (label, title) => `${label}：${title}`,
  },
};

export type CaseLanguage = keyof typeof caseWords;

export const actorSigns: Readonly<Record<StoryLine['actor'], string>> = {
  customer: '→',
  fault: '↯',
  shop: '▲',
};

export const formatMoment = (atMs: number): string => `${(atMs / 1_000).toFixed(2)} s`;

/** Names the trial of a case, if the report has several trials, and says what went wrong. */
export function headingOf(
  { title, variant, round }: CustomerCase,
  { variants, rounds }: Pick<ExperimentReport, 'variants' | 'rounds'>,
  language: CaseLanguage,
): string {
  const words = caseWords[language];
  const where = [...(variants.length > 1 ? [variant] : []), ...(rounds > 1 ? [words.round(round)] : [])];
  return words.heading(
    where.length === 0 ? words.example : `${words.example} (${where.join(', ')})`,
    title[language],
  );
}

/** Says how often each failpoint has acted in all rounds, because a pass proves little if few orders have met it. */
export function listHits({ variants }: Pick<ExperimentReport, 'variants'>, language: CaseLanguage): string[] {
  return variants.flatMap(({ name, trials }) => {
    const sums = new Map<string, number>();
    for (const { label, zh = label, hits } of trials.flatMap(({ course }) => course.marks)) {
      const step = language === 'zh' ? zh : label;
      if (hits !== undefined) sums.set(step, (sums.get(step) ?? 0) + hits);
    }
    const where = variants.length > 1 ? `${name}: ` : '';
    return [...sums].map(([step, hits]) => where + caseWords[language].hits(step, hits));
  });
}
