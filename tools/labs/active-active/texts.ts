import type { ActiveActiveEvent, activeActiveLab } from './lab.js';
import { counted } from '#pictures/counted.js';
import { whole } from '#pictures/figures.js';
import type { LabTexts } from '../shared/texts/lab-texts.js';

type Texts = LabTexts<(typeof activeActiveLab)['params'], ActiveActiveEvent>;

export const en: Texts = {
  topic: 'Active-active',
  question: 'Two regions sell the same stock. Which sales survive a cut?',
  explanation: 'Two PostgreSQL primaries replicate to each other, under four merge rules.',
  params: {
    ...{
      rules: 'Merge rules',
      orders: 'Orders',
      products: 'Products',
      pieces: 'Pieces of each',
      seed: 'Seed',
    },
  },
  steps: {
    'start-regions': () => 'Start two databases',
    sell: ({ rule = '' }) => `Sell in both regions ${rule}`.trim(),
  },
  verdicts: {
    rule: ({ rule, forgotten, soldTwice, rejected }) =>
      `${rule}: ${counted(forgotten, 'sale')} forgotten, ${whole(soldTwice)} sold twice, ${whole(rejected)} rejected while pieces were left.`,
  },
};

export const zh: Texts = {
  topic: '异地多活',
  question: '两个地区销售同一批库存。断网后哪些销售会保留？',
  explanation: '两个 PostgreSQL 主库互相复制，比较四种合并规则。',
  params: { rules: '合并规则', orders: '订单数', products: '商品数', pieces: '每种件数', seed: '随机种子' },
  steps: {
    'start-regions': () => '启动两个数据库',
    sell: ({ rule = '' }) => `两个地区同时销售 ${rule}`.trim(),
  },
  verdicts: {
    rule: ({ rule, forgotten, soldTwice, rejected }) =>
      `${rule}：遗忘 ${whole(forgotten)} 笔销售，重复卖出 ${whole(soldTwice)} 件，有货却拒绝 ${whole(rejected)} 单。`,
  },
};
