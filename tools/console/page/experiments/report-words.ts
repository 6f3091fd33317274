import type { Doubt } from '#contract/console/experiment.js';
import { plotWords } from '#pictures/course-plots.js';
import type { OutcomeWords } from '#pictures/outcome-text.js';
import { warningWords } from '#pictures/warning-text.js';
import { inChinese as invariantInChinese } from '#pictures/chinese-invariants.js';
import { translations } from '../shell/language.js';
import { inChinese } from '#pictures/chinese-phrases.js';

const chineseDoubts: Readonly<Record<Doubt['code'], string>> = {
  starved: '本机的 CPU 被其他程序占满',
  'never-acted': '时间线中的一个步骤没有生效',
  'step-late': '时间线中的一个步骤开始得太晚',
  'load-late': '负载发送得太晚',
  'no-response': '没有请求得到预期的响应',
  command: '命令失败，或商店在命令之后没有恢复',
  unmeasured: '有指标无法测量',
};

const inVariant = (variant: string | undefined): string =>
  variant === undefined ? '' : `在“${variant}”中，`;

/** The page needs no English wording of the first sentence, because the report contains that sentence. */
export const chineseOutcomeWords: OutcomeWords = {
  figure: ({ key }) => inChinese(key),
  value: (value, variant) => `“${variant}”为 ${value}`,
  list: (items) => items.join('，'),
  failed: ({ text, observed }, variant) =>
    `不成立：${inVariant(variant)}预期${inChinese(text)}，实测为 ${inChinese(observed)}`,
  broken: (name, orders, variant) =>
    `不成立：${inVariant(variant)}不变量“${invariantInChinese(name)}”被破坏${orders === 0 ? '' : `，影响 ${orders} 笔订单`}`,
  moreFailed: (count) => `；另有 ${count} 项检查不成立`,
  undecided: (check, variant) =>
    check === undefined
      ? `${inVariant(variant)}无法判定`
      : `${inVariant(variant)}无法判定是否“${inChinese(check.text)}”`,
  because: (reason) => `：${typeof reason === 'string' ? inChinese(reason) : chineseDoubts[reason.code]}`,
  won: (variant, figure, own, others) => `“${variant}”在 ${figure} 上胜出，为 ${own}，而${others}`,
  noWinner: (figure, values, rounds) =>
    `${rounds === 1 ? '只有一轮，不评出优胜者' : '没有变体胜出'}；${figure}：${values}`,
  measured: (values, hasExpectations) => `${hasExpectations ? '所有预期都成立' : '实验测得'}：${values}`,
  lost: (orders, variant) => `；但${inVariant(variant)}有 ${orders} 笔已确认的订单丢失`,
  damaged: (orders, variant) =>
    `；但${inVariant(variant)}有不变量被破坏${orders === 0 ? '' : `，影响 ${orders} 笔订单`}`,
  fullStop: '。',
};

/** The wording of a report's warnings and plots, in the language of the page. */
export const reportWords = translations(
  { warnings: warningWords, plots: plotWords },
  {
    warnings: {
      busy: (busy, trials, isUndecided) =>
        `${trials} 次试验中有 ${busy} 次本机很忙，因此标有 (?) 的指标反映的可能是机器而不是商店。` +
        (isUndecided ? '请停止其他程序，然后重新运行。' : ''),
      round: (round) => `第 ${round} 轮`,
      doubt: ({ code, text }) => `${chineseDoubts[code]}。${text}`,
      broken: (name) => `不变量被破坏：${invariantInChinese(name)}。`,
      values: ({ expected, actual, orders = 0 }) =>
        `预期 ${expected}，实际 ${actual}。`.replace(/ exceptions?( \(.*\))?/g, ' 处例外') +
        (orders === 0 ? '' : `影响 ${orders} 笔订单。`),
    },
    plots: {
      outcomes: '请求',
      success: '成功',
      failure: '失败',
      timeout: '超时',
      lost: '已确认，随后丢失',
      damaged: '已确认，但已损坏',
      primaries: '各主库确认的订单',
      kept: '保留',
      oldPrimary: '旧主库',
      newPrimary: '新主库',
      unknownPrimary: '主库未知',
      retries: '重试',
      attempts: '发出的尝试',
      successes: '收到的成功响应',
      latency: 'p99 延迟',
      errors: '错误超过 1 %',
      instances: '响应',
    },
  },
);
