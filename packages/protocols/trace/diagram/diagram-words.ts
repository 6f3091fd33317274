import type { What } from '../protocol-event.js';
import { knowledge } from './describe-timeout.js';

type Of<Kind extends What['kind']> = Extract<What, { kind: Kind }>;

const english = {
  legend:
    '▪ log record (! forced)   ● branch   ↯ fault   ☠ crash   ✗ no receipt recorded   ┄ in flight   ▲ takeover   ■ end',
  nothing: '(nothing was recorded)',
  repeats: (times: number, until: string): string => `, ${times} times until ${until}`,
  responseLost: 'response lost',
  customerWaits: 'the customer waits',
  unknownSender: (message: string): string => `${message}, unknown sender`,
  again: ', again',
  sentAt: (time: string): string => `, sent at ${time}`,
  logged: (record: string): string => `log ${record}`,
  batch: (size: number): string => `, batch of ${size}`,
  began: { local: 'one local transaction', 'best-effort': 'one local transaction after the other' },
  noResponse: ({ outcome, from, message }: Of<'no-response'>): string =>
    outcome === 'timeout'
      ? `timeout: ${from} did not respond to ${message}, its outcome is unknown`
      : `failure: ${message} did not reach ${from}`,
  turnedAway: ({ message, from, code }: Of<'turned-away'>): string =>
    `rejects ${message} from ${from}: ${code}`,
  threw: (message: string): string => `error in ${message}`,
  fault: ({ action, point }: Of<'fault'>): string => `${action} at ${point}`,
  tookOver: ({ term, records }: Of<'took-over'>): string =>
    `takes over, term ${term}; the log has ${records.join(', ') || 'nothing'}`,
  decidedAlone: { committed: 'commits by itself', aborted: 'aborts by itself' },
  diverged: (services: string): string => `diverged: another outcome in ${services}`,
  branch: (branch: number): string => `branch ${branch}`,
  ended: (outcome: string): string => `end: ${outcome}`,
  crashed: 'ended',
  restarted: 'restarts',
  knowledge: knowledge as Readonly<Record<keyof typeof knowledge, string>>,
};

export type DiagramWords = typeof english;

/** Names of messages, records and states stay as they are in the code. */
const chinese: DiagramWords = {
  legend:
    '▪ 日志记录（! 强制落盘）   ● 分支   ↯ 故障   ☠ 崩溃   ✗ 没有收到的记录   ┄ 传输中   ▲ 接管   ■ 结束',
  nothing: '（没有任何记录）',
  repeats: (times, until) => `，共 ${times} 次，直到 ${until}`,
  responseLost: '响应丢失',
  customerWaits: '顾客在等待',
  unknownSender: (message) => `${message}，发送方未知`,
  again: '，再次收到',
  sentAt: (time) => `，发送于 ${time}`,
  logged: (record) => `日志 ${record}`,
  batch: (size) => `，一批 ${size} 个`,
  began: { local: '一个本地事务', 'best-effort': '依次执行的本地事务' },
  noResponse: ({ outcome, from, message }) =>
    outcome === 'timeout'
      ? `超时：${from} 没有响应 ${message}，结果未知`
      : `失败：${message} 没有到达 ${from}`,
  turnedAway: ({ message, from, code }) => `拒绝来自 ${from} 的 ${message}：${code}`,
  threw: (message) => `${message} 出错`,
  fault: ({ action, point }) => `${point} 处发生 ${action}`,
  tookOver: ({ term, records }) => `接管，任期 ${term}；日志：${records.join('、') || '空'}`,
  decidedAlone: { committed: '自行提交', aborted: '自行中止' },
  diverged: (services) => `出现分歧：${services} 的结果不同`,
  branch: (branch) => `分支 ${branch}`,
  ended: (outcome) => `结束：${outcome}`,
  crashed: '进程结束',
  restarted: '重启',
  knowledge: {
    timeout: '超时：成功还是失败？顾客无从得知',
    success: '顾客现在知道了：成功',
    failure: '顾客现在知道了：失败',
  },
};

export const diagramWords = { en: english, zh: chinese } as const;
