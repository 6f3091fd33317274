import type { LabTexts } from '../shared/texts/lab-texts.js';
import {
  chineseParams,
  describeProcess,
  inEnglish,
  params,
  unlessExpected,
  unlessExpectedInChinese,
} from '../shared/texts/consensus-texts.js';
import type { ActSummary, PaxosEvent, paxosLab } from './lab.js';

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

type Texts = LabTexts<(typeof paxosLab)['params'], PaxosEvent>;

export const en: Texts = {
  topic: 'Paxos',
  question: 'Which value is chosen?',
  explanation: 'Each scenario adds a rule of Paxos, or leaves one out.',
  params: {
    ...params,
    ...{ acceptors: 'Acceptors', learners: 'Learners', scheme: 'Scheme', leader: 'Distinguished proposer' },
  },
  choices: { scenario: inEnglish(paxosScenarios) },
  steps: {
    course: () => 'running the group',
    process: describeProcess,
  },
  verdicts: {
    lesson: ({ ok, acts }) => `Chosen: ${listChosen(acts, ' and ', 'nothing')}.${unlessExpected(ok)}`,
  },
};

export const zh: Texts = {
  topic: 'Paxos',
  question: '哪个值会被选定？',
  explanation: '每个场景增加或省去 Paxos 的一条规则。',
  params: {
    ...chineseParams,
    ...{ acceptors: '接受者', learners: '学习者', scheme: '方案', leader: '指定主提议者' },
  },
  choices: { scenario: paxosScenarios },
  steps: { course: () => '运行进程组', process: () => '启动进程' },
  verdicts: {
    lesson: ({ ok, acts }) => `选定的值：${listChosen(acts, ' 和 ', '无')}。${unlessExpectedInChinese(ok)}`,
  },
};

/** Lists the chosen values of each act. Two values in one slot would break the protocol's safety. */
function listChosen(acts: readonly ActSummary[], and: string, nothing: string): string {
  return acts
    .map(({ chosen }) => chosen.map(({ values }) => values.join(and)).join(', ') || nothing)
    .join('; ');
}
