import type { BaseEvent, baseLab } from './lab.js';
import { whole } from '#rendering/figures.js';
import type { LabTexts } from '../shared/texts/lab-texts.js';

function percent(share: number): string {
  return `${Math.round(100 * share)} %`;
}

function describeLoad({ perSecond, seconds }: { perSecond?: number; seconds?: number }): string {
  return perSecond === undefined ? '' : `, ${whole(perSecond)}/s for ${seconds} s`;
}

type Texts = LabTexts<(typeof baseLab)['params'], BaseEvent>;

export const en: Texts = {
  topic: 'BASE and overload',
  question: 'How does an overloaded shop behave?',
  explanation: 'The shop gets several times more requests than it can serve, without and with load shedding.',
  params: {
    seconds: 'Each load',
    factor: 'Times the capacity',
    deadline: 'Too late after',
    pages: 'Reads per order',
  },
  steps: {
    'open-accounts': () => 'customers open accounts',
    'warm-up': () => 'searching for the capacity',
    'measure-capacity': (load) => `load at capacity${describeLoad(load)}`,
    overload: (load) => `overload without load shedding${describeLoad(load)}`,
    'overload-with-shedding': (load) => `overload with load shedding${describeLoad(load)}`,
    rest: () => 'waiting until the shop has finished its work',
    'no-rest': ({ afterSeconds }) =>
      `still busy${afterSeconds === undefined ? '' : ` after ${afterSeconds} s, which disturbs the next figures`}`,
  },
  verdicts: {
    goodput: ({ orders, shortfall }) =>
      `Under overload the shop kept ${percent(orders.without)} of its order throughput without load shedding, ` +
      `and ${percent(orders.with)} with it.` +
      (shortfall === undefined
        ? ''
        : ` The load generator reached only ${shortfall.reached.toFixed(1)} times the capacity, instead of ${shortfall.asked}.`),
  },
};

export const zh: Texts = {
  topic: 'BASE 与过载',
  question: '商店过载时会怎样？',
  explanation: '请求数是商店容量的数倍：先全部接受，再丢弃一部分。',
  params: { seconds: '每次负载', factor: '容量倍数', deadline: '超时上限', pages: '每单读取数' },
  steps: {
    'open-accounts': () => '顾客开户',
    'warm-up': () => '查找容量',
    'measure-capacity': ({ perSecond }) =>
      perSecond === undefined ? '满容量' : `满容量，每秒 ${whole(perSecond)} 个`,
    overload: ({ perSecond }) => (perSecond === undefined ? '过载' : `过载，每秒 ${whole(perSecond)} 个`),
    'overload-with-shedding': () => '过载并丢弃部分请求',
    rest: () => '处理剩余请求',
    'no-rest': () => '仍然繁忙',
  },
  verdicts: {
    goodput: ({ orders, shortfall }) =>
      `过载时，不丢弃请求只能保住 ${percent(orders.without)} 的订单吞吐量，丢弃部分请求则能保住 ${percent(orders.with)}。` +
      (shortfall === undefined
        ? ''
        : `负载生成器只达到容量的 ${shortfall.reached.toFixed(1)} 倍，而不是 ${shortfall.asked} 倍。`),
  },
};
