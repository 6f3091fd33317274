import type { PaxosMessage } from '#protocols/consensus/paxos/messages.js';
import type { PaxosOutcome } from '#simulator/paxos/observe.js';
import type { Sentences, Words } from '../../shared/view/simulation.js';

/**
 * Returns the status label of a Paxos process. `step` is its latest protocol step, or its role if it has done nothing
 * yet.
 */
export function paxosState(step: string, detail = ''): Words {
  const states: Readonly<Record<string, Words>> = {
    acceptor: ['no promise yet', '尚未承诺'],
    learner: ['knows no value', '尚未学到值'],
    prepare: [`phase 1, #${detail}`, `阶段一，#${detail}`],
    accept: [`phase 2, #${detail}`, `阶段二，#${detail}`],
    promised: [`promised #${detail}`, `已承诺 #${detail}`],
    accepted: [`accepted #${detail}`, `已接受 #${detail}`],
    chosen: [`${detail} is chosen`, `${detail} 已选定`],
    learned: [`learned ${detail}`, `已学到 ${detail}`],
    read: [`read ${detail}`, `读到 ${detail}`],
  };
  return states[step] ?? ['idle', '空闲'];
}

export function paxosLabel(message: PaxosMessage): Words {
  const zh = {
    prepare: '准备',
    promise: '承诺',
    accept: '请接受',
    accepted: '已接受',
    rejected: '拒绝',
    chosen: '已选定',
  };
  const value =
    'value' in message ? message.value : 'accepted' in message ? message.accepted.at(-1)?.value : undefined;
  const details = `#${message.number} ${value ?? ''}`.trim();
  return [`${message.kind} ${details}`, `${zh[message.kind]} ${details}`];
}

export function chosenWords(chosen: PaxosOutcome['chosen']): Words {
  const values = chosen.flatMap((slot) => slot.values).join(', ');
  if (values === '') return ['No value is chosen yet.', '尚未选定任何值。'];
  return chosen.some((slot) => slot.values.length > 1)
    ? [`✗ Conflicting values are chosen: ${values}`, `✗ 选定了相互冲突的值：${values}`]
    : [`Chosen by a majority: ${values}`, `多数派已选定：${values}`];
}

export const paxosSentences = {
  prepares: ({ who, value, number }) => [
    `${who} wants ${value}, and first asks the acceptors for a promise for proposal #${number} (phase 1).`,
    `${who} 想提议 ${value}，先请接受者对提案 #${number} 作出承诺（阶段一）。`,
  ],
  reads: ({ who, number }) => [
    `${who} wants to read, and asks the acceptors with proposal #${number} what they have accepted.`,
    `${who} 想读取，用提案 #${number} 询问接受者已接受了什么。`,
  ],
  retries: ({ who, number }) => [
    `The timer of ${who} runs out, so it starts again with the higher proposal #${number}.`,
    `${who} 的计时器到期，于是用更大的编号 #${number} 重新开始。`,
  ],
  outbids: ({ who, number }) => [
    `${who} is rejected, and at once starts again with the higher proposal #${number}.`,
    `${who} 被拒绝，立即用更大的编号 #${number} 重新开始。`,
  ],
  backsOff: ({ who, number }) => [
    `${who} hears that proposal #${number} is rejected, and does not try again at once.`,
    `${who} 得知提案 #${number} 被拒绝，暂不重试。`,
  ],
  promises: ({ who, s, other, number }) => [
    `${who} promise${s} ${other} to accept no proposal below #${number}.`,
    `${who} 向 ${other} 承诺，不再接受编号小于 #${number} 的提案。`,
  ],
  reports: ({ who, s, number, value }) => [
    `${who} promise${s} to accept no proposal below #${number}, and report${s} having accepted ${value}.`,
    `${who} 承诺不再接受编号小于 #${number} 的提案，并报告已接受过 ${value}。`,
  ],
  answersOld: ({ who, s, number }) => [
    `${who} still answer${s} proposal #${number}, despite a promise for a higher number.`,
    `${who} 虽已承诺更大的编号，仍然响应提案 #${number}。`,
  ],
  ignoresOld: ({ who, s, number }) => [
    `${who} ignore${s} proposal #${number}, because of a promise for a higher number.`,
    `${who} 已承诺更大的编号，因此忽略提案 #${number}。`,
  ],
  proposes: ({ who, value, number }) => [
    `A majority has promised, so ${who} asks the acceptors to accept ${value} as proposal #${number} (phase 2).`,
    `多数派已承诺，于是 ${who} 请接受者接受提案 #${number} 的值 ${value}（阶段二）。`,
  ],
  adopts: ({ who, other, value, number }) => [
    `A majority has promised, and has reported ${other}, so ${who} must propose ${value} as #${number} (phase 2).`,
    `多数派已承诺，并报告了 ${other}，因此 ${who} 必须以 #${number} 提议 ${value}（阶段二）。`,
  ],
  countsOld: ({ who, value, number }) => [
    `${who} wrongly counts an old promise for proposal #${number}, and asks the acceptors to accept ${value}.`,
    `${who} 错把旧承诺算作提案 #${number} 的承诺，请接受者接受 ${value}。`,
  ],
  skipsPrepare: ({ who, value, number }) => [
    `${who} asks the acceptors to accept ${value} as proposal #${number}, without asking for promises first.`,
    `${who} 不先请求承诺，直接请接受者接受提案 #${number} 的值 ${value}。`,
  ],
  accepts: ({ who, s, value, number }) => [
    `${who} accept${s} ${value} as proposal #${number}.`,
    `${who} 接受提案 #${number} 的值 ${value}。`,
  ],
  rejects: ({ who, s, value, number }) => [
    `${who} reject${s} ${value} as proposal #${number}, having seen a higher number.`,
    `${who} 已见过更大的编号，因此拒绝提案 #${number} 的值 ${value}。`,
  ],
  keeps: ({ who, s, value, number }) => [
    `${who} ignore${s} ${value} as proposal #${number}, having accepted another proposal before.`,
    `${who} 已接受过别的提案，因此忽略提案 #${number} 的值 ${value}。`,
  ],
  chosen: ({ who, value, number }) => [
    `${who} hears that a majority has accepted proposal #${number}, and concludes that ${value} is chosen.`,
    `${who} 得知多数派已接受提案 #${number}，认定 ${value} 已选定。`,
  ],
  learned: ({ who, s, value }) => [
    `${who} learn${s} that ${value} is chosen.`,
    `${who} 学到 ${value} 已选定。`,
  ],
  read: ({ who, value }) => [
    `${who} returns “${value}” as the result of its read, without making sure that it is chosen.`,
    `${who} 返回读取结果“${value}”，但没有确保它已选定。`,
  ],
} satisfies Sentences;
