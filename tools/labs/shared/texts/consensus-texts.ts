// The texts that the labs of Paxos and Raft have in common.
import { wordsOf } from '#rendering/code-as-words.js';

export const params = {
  scenario: 'Scenario',
  seed: 'Seed',
  real: 'As processes',
  pace: 'Real time for 1 ms',
} as const;
export const chineseParams: Record<keyof typeof params, string> = {
  ...{ scenario: '场景', seed: '随机种子', real: '作为进程运行', pace: '每模拟 1 ms 的实际时间' },
};

export const describeProcess = ({
  member,
  pid,
}: {
  readonly member?: string;
  readonly pid?: number;
}): string => (member === undefined ? 'starting the processes' : `starting ${member} as process ${pid}`);

/** Follows the sentence with the outcome, if the scenario expects another outcome. */
export const unlessExpected = (ok: boolean): string => (ok ? '' : ' The scenario expects another outcome.');
export const unlessExpectedInChinese = (ok: boolean): string => (ok ? '' : '场景预期的是另一种结果。');

/** Derives the English title of each scenario from its command-line name. These names are the keys of `chinese`. */
export const inEnglish = <Names extends object>(chinese: Names): Names =>
  Object.fromEntries(Object.keys(chinese).map((name) => [name, wordsOf(name)])) as Names;
