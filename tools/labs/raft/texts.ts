import type { LabTexts } from '../shared/texts/lab-texts.js';
import {
  chineseParams,
  describeProcess,
  inEnglish,
  params,
  unlessExpected,
  unlessExpectedInChinese,
} from '../shared/texts/consensus-texts.js';
import type { RaftEvent, raftLab } from './lab.js';

const raftScenarios = {
  'first-election': '首次选举',
  'leader-dies': '领导者崩溃',
  'old-leader-returns': '旧领导者回归',
  'follower-dies': '跟随者崩溃',
  'split-vote': '选票分散',
  'new-member': '新成员',
  replication: '日志复制',
  'figure-8': '论文图 8',
  'hung-disk': '磁盘挂起',
  'partial-cut': '部分断开',
  'constrained-election': '受限的选举',
};

type Texts = LabTexts<(typeof raftLab)['params'], RaftEvent>;

export const en: Texts = {
  topic: 'Raft',
  question: 'Which server leads?',
  explanation: 'Servers elect a leader, which replicates its log to the others.',
  params: { ...params, compacted: 'Compact the log', dieAt: 'Crash at step' },
  choices: { scenario: inEnglish(raftScenarios) },
  steps: {
    course: () => 'running the servers',
    process: describeProcess,
  },
  verdicts: {
    lesson: ({ ok, leaders, conflicts }) =>
      `Leaders: ${leaders.map(({ leader, term }) => `${leader} in term ${term}`).join(', ') || 'none'}. ` +
      `The committed logs ${conflicts === 0 ? 'agree' : 'differ'}.${unlessExpected(ok)}`,
  },
};

export const zh: Texts = {
  topic: 'Raft',
  question: '哪台服务器是领导者？',
  explanation: '服务器选出领导者，由它把日志复制到其他服务器。',
  params: { ...chineseParams, compacted: '压缩日志', dieAt: '在哪一步崩溃' },
  choices: { scenario: raftScenarios },
  steps: { course: () => '运行服务器', process: () => '启动进程' },
  verdicts: {
    lesson: ({ ok, leaders, conflicts }) =>
      `领导者：${leaders.map(({ leader, term }) => `${leader}（任期 ${term}）`).join('、') || '无'}。` +
      `已提交的日志${conflicts === 0 ? '一致' : '不一致'}。${unlessExpectedInChinese(ok)}`,
  },
};
