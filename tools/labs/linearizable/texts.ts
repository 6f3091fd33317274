import type { Contradiction, LinearizableEvent, linearizableLab } from './lab.js';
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
    'not-linearizable': (found) =>
      `Not linearizable: process ${found.process} ${inEnglish(found)}${found.key === '' ? '' : ` on ${found.key}`} (lines ${found.lines.join(' to ')}), but all results before it need the value ${found.possible.map(String).join(' or ')} at that time.`,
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
    'not-linearizable': (found) =>
      `不可线性化：进程 ${found.process} ${found.key === '' ? '' : `对 ${found.key} `}${inChinese(found)}（第 ${found.lines.join(' 至 ')} 行），但之前的所有结果要求当时的值是 ${found.possible.map(String).join(' 或 ')}。`,
    unknown: () => '未知：历史记录无法读取，或搜索达到了上限。在终端运行上面的命令可以看到原因。',
  },
};

function inEnglish({ f, value, expected, outcome }: Contradiction): string {
  if (f !== 'cas') return `${f === 'read' ? 'read' : 'wrote'} ${value}`;
  return outcome === 'failed' ? `did not find ${expected}` : `replaced ${expected} by ${value}`;
}

function inChinese({ f, value, expected, outcome }: Contradiction): string {
  if (f !== 'cas') return `${f === 'read' ? '读到' : '写入'} ${value}`;
  return outcome === 'failed' ? `没有找到 ${expected}` : `把 ${expected} 换成 ${value}`;
}
