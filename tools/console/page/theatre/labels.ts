import { assertNever } from '#protocols/assert.js';
import type { FaultAction } from '#protocols/commit/failpoints.js';
import { customer } from '#protocols/trace/customer.js';
import { knowledge } from '#protocols/trace/diagram/describe-timeout.js';
import type { CallOutcome, What } from '#protocols/trace/protocol-event.js';
import type { StepRow } from './picture.js';
import { inChinese } from './words/in-chinese.js';

/** Short texts inside the diagram. Names of phases and problems stay as they are in the code. */
export interface LabelWords {
  /** A message, an outcome, or the state of a branch. */
  readonly code: (text: string) => string;
  /** Follows the state of a branch that one statement changed together with others. */
  readonly batch: (branches: number) => string;
  readonly log: (record: string) => string;
  readonly began: Readonly<Record<'local' | 'best-effort', string>>;
  readonly timeout: (from: string) => string;
  readonly unreached: (from: string) => string;
  readonly rejects: (message: string, code: string) => string;
  readonly threw: (message: string) => string;
  readonly faults: Readonly<Record<FaultAction, string>>;
  /** The labels of the customer's requests, the longest first. */
  readonly requests: Readonly<Record<string, readonly string[] | undefined>>;
  readonly knows: Readonly<Record<CallOutcome, string>>;
  readonly takesOver: string;
  readonly alone: Readonly<Record<'committed' | 'aborted', string>>;
  readonly diverged: string;
  readonly end: (outcome: string) => string;
  readonly crashed: string;
  readonly restarted: string;
  readonly again: (message: string) => string;
  readonly times: (count: number) => string;
}

const englishFaults: Readonly<Record<FaultAction, string>> = {
  crash: 'crash',
  pause: 'pause',
  delay: 'delay',
  error: 'error',
  'drop-request': 'request lost',
  'drop-reply': 'response lost',
  duplicate: 'sent twice',
};

export const englishLabels: LabelWords = {
  code: (text) => text,
  batch: (branches) => `, batch of ${branches}`,
  log: (record) => `log ${record}`,
  began: { local: 'one local transaction', 'best-effort': 'one local transaction after the other' },
  timeout: (from) => `no response from ${from}`,
  unreached: (from) => `${from} not reached`,
  rejects: (message, code) => `rejects ${message}: ${code}`,
  threw: (message) => `error in ${message}`,
  faults: englishFaults,
  requests: { retry: ['retry with the same key', 'retry, same key', 'retry'] },
  knows: knowledge,
  takesOver: 'takes over',
  alone: { committed: 'commits alone', aborted: 'aborts alone' },
  diverged: 'branches differ',
  end: (outcome) => `end: ${outcome}`,
  crashed: 'has crashed',
  restarted: 'runs again',
  again: (message) => `${message}, again`,
  times: (count) => `, ${count} times`,
};

const chineseFaults: Readonly<Record<FaultAction, string>> = {
  crash: '崩溃',
  pause: '暂停',
  delay: '延迟',
  error: '错误',
  'drop-request': '请求丢失',
  'drop-reply': '响应丢失',
  duplicate: '重复发送',
};

export const chineseLabels: LabelWords = {
  code: inChinese,
  batch: (branches) => `，同批 ${branches} 个`,
  log: (record) => `日志 ${record}`,
  began: { local: '一个本地事务', 'best-effort': '本地事务逐个执行' },
  timeout: (from) => `${from} 无响应`,
  unreached: (from) => `未到达 ${from}`,
  rejects: (message, code) => `拒绝 ${message}：${code}`,
  threw: (message) => `${message} 出错`,
  faults: chineseFaults,
  requests: { order: ['下单'], retry: ['用同一个幂等键重试', '重试'], 'look-up': ['查询'] },
  knows: {
    timeout: '超时：成功还是失败？顾客无从分辨',
    success: '现在顾客知道了：成功',
    failure: '现在顾客知道了：失败',
  },
  takesOver: '接管',
  alone: { committed: '自行提交', aborted: '自行中止' },
  diverged: '分支不一致',
  end: (outcome) => `结束：${inChinese(outcome)}`,
  crashed: '已崩溃',
  restarted: '重新运行',
  again: (message) => `${message}，再次`,
  times: (count) => `，${count} 次`,
};

/** Possible labels of a step, the longest first. */
export function labelsOf({ entry }: StepRow, words: LabelWords): string[] {
  const suffix = entry.times > 1 ? words.times(entry.times) : '';
  const { step } = entry;
  if (step.kind === 'local') return [labelOf(step.event.what, words) + suffix];
  if (step.message.from === customer) return [...(words.requests[step.message.text] ?? [step.message.text])];
  const message = words.code(step.message.text);
  const text = step.kind === 'received' && step.again ? words.again(message) : message;
  // On a short arrow, `done` replaces `prepare: done`.
  return [text + suffix, text, text.replace(/^[\w-]+: /, '')];
}

function labelOf(what: What, words: LabelWords): string {
  switch (what.kind) {
    case 'sent':
    case 'received':
      return what.message;
    case 'logged':
      return words.log(what.record);
    case 'did':
      return (
        (what.service === undefined ? '' : `${what.service}: `) +
        words.code(what.state) +
        (what.setSize === undefined ? '' : words.batch(what.setSize))
      );
    case 'began':
      return words.began[what.protocol];
    case 'no-response':
      return (what.outcome === 'timeout' ? words.timeout : words.unreached)(what.from);
    case 'turned-away':
      return words.rejects(what.message, what.code);
    case 'threw':
      return words.threw(what.message);
    case 'fault':
      return words.faults[what.action];
    case 'knows':
      return words.knows[what.outcome];
    case 'took-over':
      return words.takesOver;
    case 'decided-alone':
      return words.alone[what.decision];
    case 'consensus':
      return `${what.step} ${what.value}`;
    case 'diverged':
      return words.diverged;
    case 'ended':
      return words.end(what.outcome);
    case 'crashed':
      return words.crashed;
    case 'restarted':
      return words.restarted;
    default:
      return assertNever(what);
  }
}
