import { inChinese } from './in-chinese.js';
import { hasJumped, type Sentences } from './words.js';

const vote = (from: string, to: string): string => `${from} 请求 ${to} 投票：它的分支能否提交？`;
const commit = (from: string, to: string): string => `${from} 把决定发给 ${to}：提交。`;
const decisions: Readonly<Record<string, string | undefined>> = { commit: '提交', abort: '中止' };
const nameOf = (record: string): string => decisions[record] ?? inChinese(record);

export const chinese: Sentences = {
  customer: {
    asks: {
      order: (to) => `顾客把订单发给 ${to}，然后等待。`,
      retry: (to) => `顾客把订单再次发给 ${to}。幂等键相同，所以不会重复扣款。`,
      'look-up': (to) => `顾客向 ${to} 查询订单的结果。`,
    },
    response: (from, response) => `${from} 响应顾客：HTTP ${inChinese(response)}。`,
    knows: {
      timeout: '这就是超时：订单可能成功，也可能失败，顾客无从分辨。',
      success: '现在顾客知道第一次的订单已经成功，没有产生第二个订单。',
      failure: '现在顾客知道订单失败了。',
    },
  },
  execute: (from, to) => `${from} 把订单发给 ${to}。`,
  outcome: (from, to, outcome) => `${from} 向 ${to} 报告结果：${nameOf(outcome)}。`,
  requests: {
    prepare: vote,
    'can-commit': vote,
    'pre-commit': (from, to) => `${from} 通知 ${to}：所有分支都投了赞成票。`,
    commit,
    'do-commit': commit,
    abort: (from, to) => `${from} 把决定发给 ${to}：中止。`,
    try: (from, to) => `${from} 请求 ${to} 预留资源。`,
    confirm: (from, to) => `${from} 请求 ${to} 确认预留。`,
    release: (from, to) => `${from} 请求 ${to} 取消预留。`,
    apply: (from, to) => `${from} 请求 ${to} 执行订单中属于它的部分。`,
    undo: (from, to) => `${from} 请求 ${to} 进行补偿。`,
    redo: (from, to) => `修复之后，${from} 请求 ${to} 重新执行它的部分。`,
  },
  attempt: (number) => `这是第 ${number} 次尝试。`,
  votesYes: (from) => `${from} 投赞成票。`,
  votesNo: (from, code) => `${from} 投反对票：${code}。`,
  done: (from, phase) => `${from} 响应：${phase} 已完成。`,
  refused: (from, phase, code) => `${from} 拒绝 ${phase}：${code}。`,
  inDoubt: (from, to) => `${from} 的分支未决，它向 ${to} 查询决定。`,
  oldTerm: (from, to) => `${from} 拒绝这条消息：${to} 的任期已经过期。`,
  reportsAlone: (from, to, decision) => `${from} 向 ${to} 报告，它已自行决定：${nameOf(decision)}。`,
  other: (from, to, text) => `${from} 发给 ${to}：${inChinese(text)}。`,
  noReceipt: '没有收到的记录，消息可能已丢失。',
  inFlight: '消息仍在传输中。',
  late: (message, from, to, ms) => `${from} 的消息在 ${ms} 后到达 ${to}：${inChinese(message)}。`,
  again: (message, to) => `同一条消息再次到达 ${to}：${inChinese(message)}。`,
  logged: {
    begin: (process) => `${process} 在日志中记录事务开始。`,
    'pre-commit': () => '日志新增一条记录：所有分支都投了赞成票。',
    commit: () => '决定已写入磁盘：提交。从现在起不可更改。',
    abort: () => '决定已写入磁盘：中止。从现在起不可更改。',
    diverged: () => '日志新增一条记录：各分支的结果不一致。',
    end: (process) => `所有分支都已收到决定。${process} 在日志中结束事务。`,
  },
  localCommit: '数据库提交事务：所有修改同时生效。',
  localAbort: '数据库回滚事务：没有留下任何修改。',
  states: {
    prepared: (process) => `${process} 的修改已写入磁盘。收到决定之前，它的行保持锁定。`,
    'pre-committed': (process) => `从现在起，${process} 可以在没有协调者时提交。`,
    committed: (process) => `${process} 提交分支，并释放锁。`,
    aborted: (process) => `${process} 中止分支，并释放锁。`,
    tried: (process) => `${process} 已预留资源，没有行保持锁定。`,
    confirmed: (process) => `${process} 把预留变为最终的修改。`,
    applied: (process) => `${process} 立即提交修改，其他事务已经可以读到。`,
    cancelled: (process) => `${process} 中不再有此订单的任何修改。`,
  },
  refusedState: (process, code) => `${process} 无法完成它的部分：${code}。`,
  inBatch: (branches) => `同一条语句处理 ${branches} 个订单。`,
  inside: (service, state) => `此事务包含 ${service} 的修改：${inChinese(state)}。`,
  began: {
    local: '一个本地事务包含整个订单。',
    'best-effort': '本地事务逐个执行，没有协议把它们连在一起。',
  },
  noResponse: (from, message) => `超时：${from} 没有响应，${message} 的结果未知。`,
  unreached: (from, message) => `失败：${message} 没有到达 ${from}，因此没有产生任何影响。`,
  turnedAway: (process, message, from, code) => `${process} 拒绝 ${from} 的 ${message}：${code}。`,
  threw: (process, message) => `${process} 的处理器在 ${message} 中抛出错误。它的工作已回滚，不发送响应。`,
  faults: {
    crash: (process, when) => `${process} 在${when}崩溃。`,
    pause: (process, when) => `${process} 在${when}暂停。对其他进程来说，暂停与崩溃无法区分。`,
    delay: (process, when) => `${process} 在${when}变慢。`,
    error: (process, when) => `${process} 在${when}出错。`,
    'drop-request': (process, _when, step) => `消息 ${step} 在 ${process} 处丢失。`,
    'drop-reply': (process, _when, step) => `${process} 对 ${step} 的响应丢失，但工作已经完成。`,
    duplicate: (process, _when, step) => `${process} 把消息 ${step} 发送了两次。`,
  },
  moments: {
    'before-log': (step) => `记录 ${step} 之前`,
    'after-log': (step) => `记录 ${step} 之后`,
    'before-send': (step) => `发送 ${step} 之前`,
    'after-receive': (step) => `收到 ${step} 之后`,
    'before-reply': (step) => `响应 ${step} 之前`,
  },
  crashAfterDecision: (process, decision) =>
    `决定已写入磁盘：${nameOf(decision)}。${process} 在发送决定之前崩溃。`,
  crashed: (process) => `${process} 已崩溃。`,
  restarted: (process) => `${process} 重新运行。`,
  tookOver: (process, term) =>
    `${process} 接管，任期为 ${term}${hasJumped(term) ? '（每换一次主库，任期跳增一百万）' : ''}。`,
  foundDecision: (decision) => `日志中有决定：${nameOf(decision)}。`,
  foundNone: '日志中没有决定。',
  decidedAlone: (process, decision) =>
    `${process} 等待超时，在没有协调者的情况下自行决定：${nameOf(decision)}。`,
  diverged: '各分支的结果不一致，需要操作员修复。',
  ended: (outcome) => `结果已确定：${nameOf(outcome)}。`,
  held: (count, isLocked) => `${count} 个分支仍${isLocked ? '持有锁' : '保留着资源'}。`,
  repeated: (times) => `共发生 ${times} 次。`,
  space: '',
};
