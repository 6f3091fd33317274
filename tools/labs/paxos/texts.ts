import type { PaxosEvent, paxosLab } from './lab.js';
import type { RaftEvent, raftLab } from '../raft/lab.js';
import { labTexts } from '../shared/texts/lab-texts.js';
import { wordsOf } from '#pictures/code-as-words.js';

const params = {
  scenario: 'Scenario',
  seed: 'Seed',
  real: 'As processes',
  pace: 'Real time for 1 ms',
} as const;
const chineseParams: Record<keyof typeof params, string> = {
  ...{ scenario: '场景', seed: '随机种子', real: '作为进程运行', pace: '每模拟 1 ms 的实际时间' },
};

const lesson = ({ ok }: { readonly ok: boolean }): string =>
  ok ? 'The run shows the lesson of the scenario.' : 'The run differs from the scenario.';
const chineseLesson = ({ ok }: { readonly ok: boolean }): string =>
  ok ? '过程符合场景的结论。' : '过程与场景不同。';

const paxosScenarios = {
  'one-acceptor': '单个接受者',
  'one-acceptor-dies': '唯一的接受者崩溃',
  'first-come': '先到先得',
  'accept-only-once': '只接受一次',
  latecomer: '迟到的接受者',
  'learn-first': '先询问再提议',
  promise: '承诺',
  'ignored-prepare': '忽略 Prepare',
  'forgetful-acceptor': '健忘的接受者',
  'reused-number': '重用编号',
  'late-promise': '迟到的承诺',
  'minority-read': '少数派读取',
  learners: '学习者',
  duel: '对决',
  log: '日志',
};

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

/** Derives the English title of each scenario from its command-line name. These names are the keys of `chinese`. */
const inEnglish = <Names extends object>(chinese: Names): Names =>
  Object.fromEntries(Object.keys(chinese).map((name) => [name, wordsOf(name)])) as Names;

export const paxosTexts = labTexts<(typeof paxosLab)['params'], PaxosEvent>(
  {
    topic: 'Paxos',
    question: 'Which value is chosen?',
    explanation: 'Each scenario adds a rule of Paxos, or leaves one out.',
    params: {
      ...params,
      ...{ acceptors: 'Acceptors', learners: 'Learners', scheme: 'Scheme', leader: 'Distinguished proposer' },
    },
    choices: { scenario: inEnglish(paxosScenarios) },
    steps: { course: () => 'Run the group', process: () => 'Start its processes' },
    verdicts: { lesson },
  },
  {
    topic: 'Paxos',
    question: '哪个值会被选定？',
    explanation: '每个场景增加或省去 Paxos 的一条规则。',
    params: {
      ...chineseParams,
      ...{ acceptors: '接受者', learners: '学习者', scheme: '方案', leader: '指定主提议者' },
    },
    choices: { scenario: paxosScenarios },
    steps: { course: () => '运行进程组', process: () => '启动进程' },
    verdicts: { lesson: chineseLesson },
  },
);

export const raftTexts = labTexts<(typeof raftLab)['params'], RaftEvent>(
  {
    topic: 'Raft',
    question: 'Which server leads?',
    explanation: 'Servers elect a leader, which replicates its log to the others.',
    params: { ...params, compacted: 'Compact the log', dieAt: 'Crash at step' },
    choices: { scenario: inEnglish(raftScenarios) },
    steps: { course: () => 'Run the servers', process: () => 'Start their processes' },
    verdicts: { lesson },
  },
  {
    topic: 'Raft',
    question: '哪台服务器是领导者？',
    explanation: '服务器选出领导者，由它把日志复制到其他服务器。',
    params: { ...chineseParams, compacted: '压缩日志', dieAt: '在哪一步崩溃' },
    choices: { scenario: raftScenarios },
    steps: { course: () => '运行服务器', process: () => '启动进程' },
    verdicts: { lesson: chineseLesson },
  },
);
