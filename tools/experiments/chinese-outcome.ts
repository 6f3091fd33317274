import { inChinese as invariantInChinese } from '#rendering/chinese-invariants.js';
import { chineseDoubts } from '#rendering/chinese-warnings.js';
import type { OutcomeWords } from './outcome-text.js';

const inVariant = (variant: string | undefined): string =>
  variant === undefined ? '' : `在“${variant}”中，`;

export const chineseOutcomeWords: OutcomeWords = {
  figure: ({ key, zh }) => zh?.key ?? key,
  observed: ({ observed, zh }) => zh?.observed ?? observed,
  value: (value, variant) => `“${variant}”为 ${value}`,
  list: (items) => items.join('，'),
  failed: ({ text, observed, zh = { text, observed } }, variant) =>
    `不成立：${inVariant(variant)}预期${zh.text}，实测为 ${zh.observed}`,
  broken: (name, orders, variant) =>
    `不成立：${inVariant(variant)}不变量“${invariantInChinese(name)}”被破坏${orders === 0 ? '' : `，影响 ${orders} 笔订单`}`,
  failedCommand: (cause, newVersions) =>
    `不成立${newVersions.length === 0 ? '' : `（新版本 ${newVersions.join('，')}）`}：${cause}`,
  brokenByCommand: (name, orders) =>
    `不变量“${invariantInChinese(name)}”被破坏${orders === 0 ? '' : `，影响 ${orders} 笔订单`}`,
  lostByCommand: (orders) => `有 ${orders} 笔已确认的订单丢失`,
  noNewVersion: '没有观察到新版本，因此这个结论不能说明某次发布的好坏。',
  changedShapes: (count) => `响应中有 ${count} 个字段发生了变化。`,
  moreFailed: (count) => `；另有 ${count} 项检查不成立`,
  undecided: (check, variant) =>
    check === undefined
      ? `${inVariant(variant)}无法判定`
      : `${inVariant(variant)}无法判定是否“${check.zh?.text ?? check.text}”`,
  because: (reason) => `：${typeof reason === 'string' ? reason : chineseDoubts[reason.code]}`,
  won: (variant, figure, own, others) => `“${variant}”在 ${figure} 上胜出，为 ${own}，而${others}`,
  noWinner: (figure, values, rounds) =>
    `${rounds === 1 ? '只有一轮，不评出优胜者' : '没有变体胜出'}；${figure}：${values}`,
  measured: (values, hasExpectations) => `${hasExpectations ? '所有预期都成立' : '实验测得'}：${values}`,
  lost: (orders, variant) => `；但${inVariant(variant)}有 ${orders} 笔已确认的订单丢失`,
  damaged: (orders, variant) =>
    `；但${inVariant(variant)}有不变量被破坏${orders === 0 ? '' : `，影响 ${orders} 笔订单`}`,
  unsettled: '；结束时有不变量被破坏，但商店可能只是来不及完成订单',
  nextSentence: '。',
  fullStop: '。',
};
