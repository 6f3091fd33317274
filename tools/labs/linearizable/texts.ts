import type { LinearizableEvent, linearizableLab } from './lab.js';
import { counted } from '#rendering/counted.js';
import { whole } from '#rendering/figures.js';
import type { LabTexts } from '../shared/texts/lab-texts.js';

type Texts = LabTexts<(typeof linearizableLab)['params'], LinearizableEvent>;

export const en: Texts = {
  topic: 'Linearizability',
  question: 'Did this database lie?',
  explanation: 'A checker searches for an order of all recorded reads and writes that explains each result.',
  params: { history: 'File of the history, or “example”' },
  steps: {
    'read-history': ({ history = 'the history' }) => `reading ${history}`,
    search: ({ operations }) =>
      `searching an order of ${operations === undefined ? 'the operations' : counted(operations, 'operation')}`,
  },
  verdicts: {
    linearizable: () => 'Linearizable: the operations have an order that explains every result.',
    'not-linearizable': ({ key, lines }) =>
      `Not linearizable: no order explains the operation${key === '' ? '' : ` on ${key}`} in line ${whole(lines[1])}.`,
    unknown: ({ reason }) => `Unknown: ${reason}`,
  },
};

export const zh: Texts = {
  topic: '线性一致性',
  question: '这个数据库说谎了吗？',
  explanation: '检查器为所有记录的读写寻找一个顺序，使每个结果都说得通。',
  params: { history: '历史记录文件，或 example' },
  steps: {
    'read-history': () => '读取历史记录',
    search: ({ operations }) => `为 ${whole(operations)} 个操作寻找顺序`,
  },
  verdicts: {
    linearizable: () => '可线性化：存在一个顺序能解释所有结果。',
    'not-linearizable': ({ key, lines }) =>
      `不可线性化：第 ${whole(lines[1])} 行${key === '' ? '' : `对 ${key} `}的操作无法解释。`,
    unknown: () => '未知：历史记录无法读取，或搜索达到了上限。在终端运行上面的命令可以看到原因。',
  },
};
