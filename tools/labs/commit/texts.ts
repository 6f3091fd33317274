import type { CommitEvent, commitLab } from './lab.js';
import type { LabTexts } from '../shared/texts/lab-texts.js';
import { traceSteps } from '../shared/texts/trace-steps.js';

type Texts = LabTexts<(typeof commitLab)['params'], CommitEvent>;

export const en: Texts = {
  topic: '2PC and 3PC',
  question: 'Which services wait when the coordinator is silent?',
  explanation: 'The same order runs under several protocols, each time with the same fault.',
  params: { scenario: 'Weakness' },
  choices: {
    scenario: {
      'participants-block': 'Participants block',
      'coordinator-single-point-of-failure': 'A single coordinator fails',
      'partial-commit-messages': 'The decision reaches only some',
      'over-cautious-abort': 'A lost vote aborts the order',
      isolation: 'A saga has no isolation',
    },
  },
  steps: {
    order: ({ number }) => `placing ${number === undefined ? 'the order' : `order ${number}`}`,
    ...traceSteps,
  },
  verdicts: {
    isolation: ({ ok, unexpected }) =>
      ok
        ? 'Only 2PC sold the last piece. The saga and TCC reported "out of stock", and left it unsold.'
        : `The orders under ${unexpected.join(' and ')} did not end as described. Run the lab again without other load.`,
  },
};

export const zh: Texts = {
  topic: '2PC 与 3PC',
  question: '协调者无响应时，哪些服务在等待？',
  explanation: '同一个订单在多种协议下执行，每次都遇到相同的故障。',
  params: { scenario: '弱点' },
  choices: {
    scenario: {
      'participants-block': '参与者阻塞',
      'coordinator-single-point-of-failure': '唯一的协调者故障',
      'partial-commit-messages': '决定只到达部分参与者',
      'over-cautious-abort': '丢失一票导致中止',
      isolation: 'Saga 没有隔离性',
    },
  },
  steps: {
    order: ({ number }) => (number === undefined ? '下单' : `第 ${number} 次下单`),
    'no-outcome': ({ seconds }) => (seconds === undefined ? '尚无结果' : `${seconds} 秒后仍无结果`),
    'wait-for-end': () => '事务结束',
    'wait-for-processes': () => '崩溃的进程重启',
    'wait-for-branches': () => '所有分支已决定',
    'wait-for-resume': () => '暂停的进程恢复',
  },
  verdicts: {
    isolation: ({ ok }) =>
      ok ? '只有 2PC 卖出了最后一件商品。' : '订单的结果与描述不符。请在没有其他负载时重新运行。',
  },
};
