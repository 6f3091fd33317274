import type { ExpectationReport, ExperimentReport, FigureReport } from '#contract/console/experiment.js';
import { listHits } from '#rendering/case-text.js';
import { escapeHtml } from '#rendering/escape-html.js';
import { wordsOfReport } from '#rendering/report-words.js';
import { versionsHeader, versionsNote } from './command-text.js';
import { describeObserved, describeVerdict, labelOf, listNotes } from './experiment-text.js';

const toLegend = (lines: readonly string[]): string =>
  `<p class="legend">${lines.map(escapeHtml).join('<br>')}</p>`;

const english = {
  ...wordsOfReport.en,
  language: 'en' as 'en' | 'zh',
  file: 'The file',
  versions: 'Versions',
  versionsHeader,
  versionsNote,
  recording: ({ recordedAt, version, machine, target }: ExperimentReport): string => {
    const where =
      target === undefined ? 'The shop and the load ran' : `The shop was ${target}. The experiment ran`;
    return `Recorded on ${recordedAt.slice(0, 10)} with Tristate ${version}. ${where} on one machine with ${machine.cores} cores.`;
  },
  figure: (figure: FigureReport): string => labelOf(figure),
  /** Returns HTML. */
  notes: (report: ExperimentReport): string => toLegend(listNotes(report)),
  round: (round: number): string => `Round ${round}`,
  overTime: (round: number | undefined): string =>
    round === undefined ? 'Over time' : `Round ${round} over time`,
  failuresHeader: ['Failures', 'requests', 'retried'],
  reason: (text: string): string => text,
  stage: (stage: number): string => `stage ${stage}`,
  expectations: 'Expectations',
  verdict: describeVerdict,
  check: (check: ExpectationReport, report: ExperimentReport): string[] => [
    check.text,
    describeObserved(check, report),
  ],
  order: (id: string): string => `order ${id}`,
  hitOrder: 'An order that a fault hit',
  hitOrderNote: 'Time runs downwards. A process that was killed has lost its part of the events.',
};

export type PageWords = typeof english;

const chineseReasons: ReadonlyMap<string, string> = new Map([
  ['202 still pending', '202 仍在处理中'],
  ['no response in time', '没有按时响应'],
  ['connection lost', '连接中断'],
  ['no connection', '无法建立连接'],
  ['no connection in time', '没有按时建立连接'],
  ['invalid response', '无效的响应'],
]);

const chinese: PageWords = {
  ...wordsOfReport.zh,
  language: 'zh',
  file: '实验文件',
  versions: '版本',
  versionsHeader: ['版本', '请求', '失败', '平均延迟', '订单', '受损'],
  versionsNote: '各版本统计所有顾客和服务的请求。一笔受损的订单计入每个参与过的版本。',
  recording: ({ recordedAt, version, machine, target }) =>
    `${recordedAt.slice(0, 10)} 用 Tristate ${version} 记录。${target === undefined ? '商店和负载' : `商店是 ${target}。实验`}运行在一台 ${machine.cores} 核的机器上。`,
  figure: ({ key, zh }) => zh?.key ?? key,
  notes: (report) =>
    `${toLegend(listHits(report, 'zh'))}<details><summary>测量方法（英文）</summary><div lang="en">${english.notes(report)}</div></details>`,
  round: (round) => `第 ${round} 轮`,
  overTime: (round) => `${round === undefined ? '' : `第 ${round} 轮`}随时间的变化`,
  failuresHeader: ['失败', '请求', '已重试'],
  reason: (text) => chineseReasons.get(text) ?? text,
  stage: (stage) => `阶段 ${stage}`,
  expectations: '预期',
  verdict: ({ verdict }) =>
    ({ holds: '所有预期都成立。', fails: '有预期不成立。', undecided: '无法判定。' })[verdict],
  check: ({ text, observed, zh = { text, observed } }) => [zh.text, zh.observed],
  order: (id) => `订单 ${id}`,
  hitOrder: '一笔遇到故障的订单',
  hitOrderNote: '时间自上而下。被终止的进程已丢失它那部分事件。',
};

/** The words of an experiment's HTML report. */
export const pageWords = { en: english, zh: chinese } as const;
