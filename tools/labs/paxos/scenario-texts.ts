import type { ScenarioText } from '../shared/texts/lab-texts.js';
import type { PaxosScenario } from '#simulator/paxos/scenarios.js';

type Texts = Readonly<Record<PaxosScenario, ScenarioText>>;

const en: Texts = {
  'one-acceptor': {
    situation: 'Three proposers, one acceptor. The acceptor accepts the first proposal that it receives.',
    lesson: 'A single acceptor chooses one value at once. Everything depends on this one process.',
  },
  'one-acceptor-dies': {
    situation: 'The only acceptor crashes after it has chosen V1. A learner has missed the value.',
    lesson: 'Until the acceptor restarts, no value can be chosen or learned. Several acceptors are needed.',
  },
  'first-come': {
    situation:
      'P1: an acceptor accepts the first proposal that it receives. Three proposers reach different acceptors first.',
    lesson:
      'If one acceptor were enough to choose, several values would be chosen. With a majority, none is. Two majorities always share an acceptor.',
  },
  'accept-only-once': {
    situation: 'The same acceptors. The proposers try again with new numbers.',
    lesson:
      'No value ever gets a majority. An acceptor must accept more than one proposal, so proposals need numbers.',
  },
  latecomer: {
    situation:
      'P2a: once a value is chosen, acceptors accept only this value. The first acceptor was down, and has accepted nothing.',
    lesson:
      'By P1 the latecomer must accept V2, although V1 is chosen. Acceptors cannot keep P2a alone: the proposers must help (P2b).',
  },
  'learn-first': {
    situation:
      'P2c: a proposer first asks a majority with Prepare. If a promise has a value, it proposes that value.',
    lesson: 'The late proposer learns V1, and proposes V1 under its own number. One value stays chosen.',
  },
  promise: {
    situation:
      'P1a: with a promise, an acceptor agrees to reject lower numbers. An Accept with number 1 arrives late.',
    lesson: 'The acceptors reject the late Accept. Without the promise, it could replace a chosen value.',
  },
  'ignored-prepare': {
    situation:
      'A Prepare with a lower number arrives after a promise. The acceptors respond to it, or ignore it.',
    lesson:
      'Both are safe. Ignoring the Prepare saves a promise, an Accept and a rejection for each acceptor.',
  },
  'forgetful-acceptor': {
    situation:
      'V1 is chosen. The acceptor that belongs to both majorities restarts, with or without its log.',
    lesson:
      'Without its log, two values are chosen. Promise and accepted proposal must be on disk before a response.',
  },
  'reused-number': {
    situation: 'A proposer crashes with an Accept in flight, and restarts with another value.',
    lesson:
      'If it uses its old number again, two values are chosen. A number must be on disk before its first use.',
  },
  'late-promise': {
    situation: 'A promise for number 1 arrives while its proposer already prepares number 3.',
    lesson: 'If the old promise counts, two values are chosen. A promise counts only for its own number.',
  },
  'minority-read': {
    situation:
      'One acceptor has accepted V1, and the writer is cut off. Two clients read, one after the other.',
    lesson:
      'Reads that only look return two results without a write between them. A correct read proposes what it finds, and returns it once it is chosen.',
  },
  learners: {
    situation:
      'The acceptors inform all learners (scheme 1), one of them (scheme 2), or two (scheme 3). These inform the others.',
    lesson: 'Fewer messages mean more dependence on the distinguished learners.',
  },
  duel: {
    situation: 'Each of two proposers prepares a higher number before the Accept of the other arrives.',
    lesson: 'Without a wait, the duel does not end. A random wait or a distinguished proposer ends it.',
  },
  log: {
    situation:
      'Multi-Paxos: one Prepare covers all places of a log. The leader crashes, and its op4 has reached no acceptor.',
    lesson:
      'After the first command, each one needs a single round trip. The next leader fills the gap with a no-op.',
  },
};

const zh: Texts = {
  'one-acceptor': {
    situation: '三个提议者，一个接受者。接受者接受收到的第一个提案。',
    lesson: '单个接受者立即选定一个值，但一切都依赖这一个进程。',
  },
  'one-acceptor-dies': {
    situation: '唯一的接受者选定 V1 后崩溃，学习者没有收到这个值。',
    lesson: '接受者重启之前，既不能选定值，也不能学到值。因此需要多个接受者。',
  },
  'first-come': {
    situation: 'P1：接受者必须接受收到的第一个提案。三个提议者先到达不同的接受者。',
    lesson: '如果一个接受者就能选定，会选定多个值；按多数派则一个也没有。任意两个多数派必有共同的接受者。',
  },
  'accept-only-once': {
    situation: '接受者不变，提议者用新的编号重试。',
    lesson: '没有值能得到多数派。接受者必须能接受多个提案，因此提案需要编号。',
  },
  latecomer: {
    situation: 'P2a：值选定后，接受者只接受这个值。第一个接受者曾停机，什么也没有接受。',
    lesson: '按 P1，迟到的接受者必须接受 V2，尽管 V1 已选定。仅靠接受者无法保证 P2a，需要约束提议者（P2b）。',
  },
  'learn-first': {
    situation: 'P2c：提议者先用 Prepare 询问多数派。如果承诺中带有值，就提议这个值。',
    lesson: '后来的提议者学到 V1，并以自己的编号提议 V1。选定的值保持不变。',
  },
  promise: {
    situation: 'P1a：接受者承诺拒绝编号更小的提案。编号 1 的 Accept 迟到了。',
    lesson: '接受者拒绝迟到的 Accept。没有承诺，它可能替换已选定的值。',
  },
  'ignored-prepare': {
    situation: '编号更小的 Prepare 在承诺之后到达。接受者响应它，或者忽略它。',
    lesson: '两种做法都安全。忽略它，每个接受者可省去一次承诺、一次 Accept 和一次拒绝。',
  },
  'forgetful-acceptor': {
    situation: 'V1 已选定。同属两个多数派的接受者重启，日志还在，或者已丢失。',
    lesson: '丢失日志会选定两个值。承诺和已接受的提案必须先落盘，再响应。',
  },
  'reused-number': {
    situation: '提议者崩溃时有 Accept 仍在途中，重启后提议另一个值。',
    lesson: '如果重用旧编号，会选定两个值。编号必须先落盘，再使用。',
  },
  'late-promise': {
    situation: '编号 1 的承诺到达时，提议者已在准备编号 3。',
    lesson: '如果旧承诺也算数，会选定两个值。承诺只对自己的编号有效。',
  },
  'minority-read': {
    situation: '只有一个接受者接受了 V1，写入者已断开。两个客户端先后读取。',
    lesson: '只看不写的读取，在没有写入的情况下返回两个结果。正确的读取先提议读到的值，选定后再返回。',
  },
  learners: {
    situation: '接受者通知所有学习者（方案 1）、其中一个（方案 2）或两个（方案 3），再由它们通知其他学习者。',
    lesson: '消息越少，就越依赖主学习者。',
  },
  duel: {
    situation: '两个提议者总在对方的 Accept 到达之前，用更大的编号发出 Prepare。',
    lesson: '不等待，对决就不会结束。随机等待或指定主提议者可以结束它。',
  },
  log: {
    situation: 'Multi-Paxos：一次 Prepare 覆盖日志的所有位置。领导者崩溃，它的 op4 没有到达任何接受者。',
    lesson: '第一条命令之后，每条命令只需一次往返。下一个领导者用 no-op 填补空缺。',
  },
};

export const paxosTexts = { en, zh } as const;

/** Acts of scenarios that compare two groups. */
const acts: Readonly<Record<string, readonly [en: string, zh: string]>> = {
  'answered-prepare': ['The acceptors respond to the old Prepare', '接受者响应旧的 Prepare'],
  'ignored-prepare': ['The acceptors ignore it', '接受者忽略它'],
  'forgetful-acceptor': ['Without its log', '日志丢失'],
  'acceptor-with-disk': ['With its log', '日志保留'],
  'reused-number': ['The number is not on disk', '编号没有落盘'],
  'proposer-with-disk': ['The number is on disk', '编号已落盘'],
  'late-promise': ['The old promise counts', '旧承诺算数'],
  'present-promise': ['The old promise does not count', '旧承诺不算数'],
  'minority-read': ['Reads that only look', '只看不写的读取'],
  'completed-read': ['Reads that complete what they find', '先完成再返回的读取'],
  learners: ['All processes run', '所有进程正常'],
  'learner-dies': ['learner-1 is down', 'learner-1 停机'],
  duel: ['Both try again at once', '双方立即重试'],
  'duel-wait': ['Both wait for a random time', '双方随机等待'],
  'duel-leader': ['One distinguished proposer', '指定一个主提议者'],
};

export function paxosActTitle(act: string, language: 'en' | 'zh'): string | undefined {
  return acts[act]?.[language === 'en' ? 0 : 1];
}
