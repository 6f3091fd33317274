import type { LabTexts } from '../shared/texts/lab-texts.js';
import {
  chineseLesson,
  chineseParams,
  describeProcess,
  inEnglish,
  lesson,
  params,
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
  verdicts: { lesson },
};

export const zh: Texts = {
  topic: 'Raft',
  question: '哪台服务器是领导者？',
  explanation: '服务器选出领导者，由它把日志复制到其他服务器。',
  params: { ...chineseParams, compacted: '压缩日志', dieAt: '在哪一步崩溃' },
  choices: { scenario: raftScenarios },
  steps: { course: () => '运行服务器', process: () => '启动进程' },
  verdicts: { lesson: chineseLesson },
};
