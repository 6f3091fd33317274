import type { Phase } from '#protocols/commit/phases.js';
import type { CommitMessage } from '#simulator/commit/messages.js';
import type { Parts, Sentences, Words } from '../../shared/view/simulation.js';

export const commitStates = {
  waits: ['waits', '等待'],
  unknown: ['does not know', '不知道结果'],
  bought: ['has bought', '买到了'],
  rejected: ['is rejected', '被拒绝'],
  ready: ['waits for an order', '等待订单'],
  begin: ['asks the services', '询问各服务'],
  'pre-commit': ['has all votes', '已得全票'],
  commit: ['decided: commit', '已决定提交'],
  abort: ['decided: abort', '已决定中止'],
  end: ['is done', '已完成'],
  untouched: ['not asked yet', '尚未收到请求'],
  prepared: ['voted yes', '已投赞成票'],
  'pre-committed': ['will commit', '即将提交'],
  tried: ['voted yes', '已投赞成票'],
  applied: ['did its step', '已执行'],
  committed: ['committed', '已提交'],
  confirmed: ['confirmed', '已确认'],
  aborted: ['aborted', '已中止'],
  cancelled: ['cancelled', '已取消'],
} satisfies Record<string, Words>;

/** What the coordinator asks a service to do. */
const requests: Readonly<Record<Phase, Words>> = {
  apply: ['do the step', '执行步骤'],
  cancel: ['cancel', '取消'],
  try: ['reserve', '预留'],
  confirm: ['confirm', '确认'],
  prepare: ['prepare', '准备'],
  commit: ['commit', '提交'],
  abort: ['abort', '中止'],
  'can-commit': ['vote', '投票'],
  'pre-commit': ['pre-commit', '预提交'],
  'do-commit': ['commit', '提交'],
};

export function commitLabel(message: CommitMessage): Words {
  if (message.kind === 'order') return ['order', '下单'];
  if (message.kind === 'request') return requests[message.phase];
  if (message.kind === 'outcome') return commitStates[message.outcome.outcome];
  if (message.kind === 'decided-alone') return commitStates[message.outcome];
  if (message.kind === 'refused') return ['no', '拒绝'];
  return ['try', 'prepare', 'can-commit'].includes(message.phase) ? ['yes', '赞成'] : ['done', '完成'];
}

/**
 * Returns a narration template that begins with the given words, and ends with what the coordinator asks the services
 * to do.
 */
const asking =
  (en: string, zh: string) =>
  ({ other, value }: Parts): Words => {
    const [request, chineseRequest] = requests[value as Phase];
    return [`${en} asks ${other} to ${request}.`, `${zh}请 ${other} ${chineseRequest}。`];
  };

export const commitSentences = {
  begins: asking('The coordinator writes the order to its log, and', '协调者把订单写入日志，并'),
  continues: asking(
    'The coordinator has the answer that it needed, and next',
    '协调者得到了所需的答复，接着',
  ),
  retries: asking('An answer is overdue, so the coordinator', '答复迟迟未到，于是协调者'),
  decides: asking(
    'All have voted yes, so the coordinator logs its decision and',
    '各方都赞成，于是协调者把决定写入日志，并',
  ),
  missesVote: asking('A missing vote counts as a no, so the coordinator', '缺少的一票视为反对，于是协调者'),
  recovers: asking('The coordinator restarts, reads its log, and', '协调者重启并读取日志，然后'),
  recoversToAbort: asking(
    'The coordinator restarts, finds no decision in its log, and',
    '协调者重启，日志中没有决定，于是',
  ),
  ends: ({ value }) => [
    `Every service has answered, so the coordinator tells the customer that the order is ${value}.`,
    `所有服务都已答复，协调者告诉顾客订单${commitStates[value as 'aborted'][1]}。`,
  ],
  diverges: () => [
    'The coordinator logs that the services have diverged: one aborted alone, and another committed.',
    '协调者记录各服务出现分歧：有的自行中止，有的已提交。',
  ],
  prepared: ({ who }) => [
    `${who} does its work and votes yes, and must keep its locks until the decision.`,
    `${who} 完成工作并投赞成票，在决定之前必须一直持有锁。`,
  ],
  tried: ({ who, s }) => [
    `${who} make${s} a reservation and vote${s} yes, without keeping any lock.`,
    `${who} 完成预留并投赞成票，不持有锁。`,
  ],
  applied: ({ who }) => [
    `${who} commits its step at once, and keeps no lock.`,
    `${who} 立即提交自己的步骤，不持有锁。`,
  ],
  'pre-committed': ({ who, s }) => [
    `${who} learn${s} that all have voted yes, and can now commit even without the coordinator.`,
    `${who} 得知各方都赞成，此后即使没有协调者也能提交。`,
  ],
  committed: ({ who, s }) => [`${who} commit${s}, and release${s} the locks.`, `${who} 提交，并释放锁。`],
  confirmed: ({ who, s }) => [`${who} make${s} the reservation final.`, `${who} 确认预留，使之生效。`],
  aborted: ({ who, s }) => [
    `${who} abort${s}, and hold${s} no lock from now on.`,
    `${who} 中止，此后不持有锁。`,
  ],
  cancelled: ({ who, s }) => [
    `${who} cancel${s}, and keep${s} nothing for this order.`,
    `${who} 取消，不为此订单保留任何东西。`,
  ],
  commitsAlone: ({ who, s }) => [
    `${who} hear${s} no decision in time, and commit${s} alone, knowing that all have voted yes.`,
    `${who} 没有按时收到决定，但知道各方都赞成，于是自行提交。`,
  ],
  abortsAlone: ({ who, s }) => [
    `${who} hear${s} no pre-commit in time, and abort${s} alone, which releases the locks.`,
    `${who} 没有按时收到预提交，于是自行中止并释放锁。`,
  ],
  repeats: ({ who, s }) => [
    `${who} answer${s} without changing anything, because the work is already done.`,
    `${who} 已完成这项工作，因此只作答复，不做任何改变。`,
  ],
  refuses: ({ who }) => [
    `${who} refuses, because it has already ended its part.`,
    `${who} 已结束自己的部分，因此拒绝。`,
  ],
  unknown: () => [
    'The customer has no answer after 2 s, does not know the outcome, and asks again.',
    '顾客 2 秒后仍未得到答复，不知道结果，于是再次询问。',
  ],
  bought: () => ['The customer learns that the order is confirmed.', '顾客得知订单已确认。'],
  rejected: () => ['The customer learns that the order is rejected.', '顾客得知订单被拒绝。'],
} satisfies Sentences;
