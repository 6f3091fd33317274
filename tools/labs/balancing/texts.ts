import type { BalancingEvent, balancingLab } from './lab.js';
import type { LabTexts } from '../shared/texts/lab-texts.js';

type Texts = LabTexts<(typeof balancingLab)['params'], BalancingEvent>;

export const en: Texts = {
  topic: 'Load balancing',
  question: 'Which instance gets the request?',
  explanation:
    'Each strategy gets the same requests and the same four back ends, which the lab starts itself.',
  params: {
    scenario: 'Back ends',
    strategies: 'Strategies',
    rounds: 'Rounds',
    seconds: 'Each measurement',
    rate: 'Requests',
    seed: 'Seed',
  },
  choices: {
    scenario: {
      even: 'four equal ones',
      'one-slow': 'one is three times as slow',
      'one-dead': 'one crashes',
      'uneven-weights': 'large, medium, small',
      'hot-client': 'one client sends half of the load',
      'rolling-restart': 'all restart in turn',
      all: 'all of these',
    },
  },
  steps: {
    measure: ({ strategy, round }) =>
      `measuring${strategy === undefined ? '' : ` ${strategy}, round ${round}`}`,
    'measure-moved': ({ strategy }) =>
      `removing a back end${strategy === undefined ? '' : ` under ${strategy}`}`,
  },
  verdicts: {
    'lowest-p99': ({ scenario, strategies, p99Ms }) =>
      `${scenario}: ${strategies.join(', ')} did best, with a p99 latency of ${p99Ms.toFixed(1)} ms at best.` +
      (scenario === 'uneven-weights'
        ? ' Every strategy except round-robin was given the right weights.'
        : ''),
    'no-winner': ({ scenario }) =>
      `${scenario}: no strategy beats the first strategy by more than the margin.`,
    unknown: ({ scenario }) =>
      `${scenario}: the differences may be noise, so the winner is unknown. Run more rounds or fewer strategies, or stop other programs.`,
  },
};

export const zh: Texts = {
  topic: '负载均衡',
  question: '请求分给哪个实例？',
  explanation: '每种策略都收到相同的请求，后面是本专题自己启动的四个相同后端。',
  params: {
    scenario: '后端',
    strategies: '策略',
    rounds: '轮数',
    seconds: '每次测量',
    rate: '请求速率',
    seed: '随机种子',
  },
  choices: {
    scenario: {
      even: '四个相同',
      'one-slow': '一个慢三倍',
      'one-dead': '一个崩溃',
      'uneven-weights': '大、中、小',
      'hot-client': '一个客户端占一半负载',
      'rolling-restart': '依次重启',
      all: '以上全部',
    },
  },
  steps: {
    measure: ({ strategy, round }) => (strategy === undefined ? '测量' : `${strategy}，第 ${round} 轮`),
    'measure-moved': () => '移除一个后端',
  },
  verdicts: {
    'lowest-p99': ({ scenario, strategies, p99Ms }) =>
      `表现最好的策略：${strategies.join('、')}，p99 延迟最低 ${p99Ms.toFixed(0)} ms。` +
      (scenario === 'uneven-weights' ? '除 round-robin 外，每种策略都使用了正确的权重。' : ''),
    'no-winner': () => '没有哪种策略比第一种策略好出容差范围。',
    unknown: () => '差异可能只是噪声，因此胜者未知。请增加轮数、减少策略，或停止其他程序。',
  },
};
