import { inChinese as invariantInChinese } from './chinese-invariants.js';
import { chineseDoubts, chineseOverload } from './chinese-warnings.js';
import { plotWords } from './time-series-plots.js';
import { warningWords } from './warning-text.js';

const english = { warnings: warningWords, plots: plotWords };

const chinese: typeof english = {
  warnings: {
    busy: (busy, trials, isUndecided) =>
      `${trials} 次试验中有 ${busy} 次本机很忙，因此标有 (?) 的指标反映的可能是机器而不是商店。` +
      (isUndecided ? '请停止其他程序，然后重新运行。' : ''),
    overloaded: chineseOverload,
    longOutage: (seconds) =>
      `顾客有 ${seconds} 秒得不到服务。若要让这样的中断导致失败，请设置 --max-outage。`,
    round: (round) => `第 ${round} 轮`,
    // The English text begins with the step, in the words of the file.
    doubt: ({ code, text }) => `${chineseDoubts[code]}${/^".*?"/.exec(text)?.[0].replace(/^/, '：') ?? ''}。`,
    broken: (name) => `不变量被破坏：${invariantInChinese(name)}。`,
    values: ({ expected, actual, orders = 0 }) =>
      `预期 ${expected}，实际 ${actual}。`.replace(/ exceptions?( \(.*\))?/g, ' 处例外') +
      (orders === 0 ? '' : `影响 ${orders} 笔订单。`),
  },
  plots: {
    labelField: 'zh',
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
};

/** The wording of a report's warnings and plots, for the console and the HTML report. */
export const wordsOfReport = { en: english, zh: chinese } as const;
