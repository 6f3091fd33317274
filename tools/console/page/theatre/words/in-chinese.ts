/** Outcomes, states and answers. Names of phases, processes and problems stay as they are in the code. */
const words: Readonly<Record<string, string>> = {
  'decided alone': '自行决定',
  'committed alone': '自行提交',
  'aborted alone': '自行中止',
  'in doubt': '未决',
  'invalid old-term': '任期已过期',
  'old-term': '任期已过期',
  'pre-committed': '已预提交',
  done: '完成',
  refused: '拒绝',
  prepared: '已准备',
  tried: '已预留',
  confirmed: '已确认',
  applied: '已执行',
  cancelled: '已取消',
  committed: '已提交',
  aborted: '已中止',
  rejected: '已拒绝',
  unknown: '结果未知',
};
const known = new RegExp(`(?<![\\w-])(?:${Object.keys(words).join('|')})(?![\\w-])`, 'g');

/** `prepare: refused out-of-stock` becomes `prepare: 拒绝 out-of-stock`. */
export function inChinese(text: string): string {
  return text.replace(known, (found) => words[found] ?? found);
}
