import type { CapacityRow } from '#contract/console/evolution.js';
import { ladderWords } from '#pictures/ladder.js';
import { count, translations } from '../shell/language.js';

type Workload = CapacityRow['workload'];

const chineseLimiters: Readonly<Record<string, string>> = {
  'app + DB': '应用+库',
  app: '应用',
  database: '数据库',
  primary: '主库',
  replicas: '副本',
  search: '搜索',
  inventory: '库存服务',
  order: '订单服务',
  account: '账户服务',
  coordinator: '协调者',
  computer: '本机',
  waiting: '等待',
};

const counted = (amount: number, noun: string): string => `${amount} ${noun}${amount === 1 ? '' : 's'}`;

export const texts = translations(
  {
    ...ladderWords,
    heading: 'How much each step carries',
    method: (shops: string) =>
      `Shops for each step: ${shops} · change from the line above · same: within 15 % · unclear: larger, but not repeated`,
    measuredWith: (instances: number) => `Measured with ${counted(instances, 'instance')}`,
    size: (clusters: number, cores: number) =>
      `${counted(clusters, 'DB cluster')}, ${counted(cores, 'core')}`,
    limitedBy: (limiter: string) => `bottleneck: ${limiter}`,
    eachShop: 'Each shop:',
    computer: 'The computer of the recording was the limit: the stage could serve more.',
    machines: 'The busiest machines, just above the capacity',
    workload: ({ coresPerMachine, products, maxP99Ms }: Workload) =>
      `Capacity is the highest rate with a p99 of at most ${maxP99Ms} ms, as the median of separate shops with ${count(products)} products. ` +
      `Each machine behind nginx has ${coresPerMachine} core.`,
    standIn: "Signals stood in for the kernel's quota.",
    experiment: 'Open the experiment with this workload',
  },
  {
    stages: [
      '单进程',
      '独立库',
      '集群',
      '负载均衡',
      '读写分离',
      '搜索',
      '缓存',
      '分库',
      '应用拆分',
      '微服务',
    ],
    additions: { '8': '+ 独立集群', 'no-batching': '无批处理', '10': '+ 批处理' },
    control: '对照：一台大机器',
    columns: ['步骤', '实例', '库集群', '核数'],
    rows: { capacity: '浏览', sale: '促销' },
    change: '变化',
    bottleneck: '瓶颈',
    same: '持平',
    unclear: '不确定',
    limiter: (name: string) => chineseLimiters[name] ?? name,
    heading: '每一步能承载多少',
    method: (shops: string) =>
      `每步测量 ${shops} 家商店 · 变化相对于上一行 · 持平：相差不超过 15 % · 不确定：相差更大，但未能重现`,
    measuredWith: (instances: number) => `实测配置：${instances} 个实例`,
    size: (clusters: number, cores: number) => `${clusters} 个库集群，${cores} 核`,
    limitedBy: (limiter: string) => `瓶颈：${limiter}`,
    eachShop: '各商店：',
    computer: '瓶颈是录制所用的电脑：这个阶段还能服务更多。',
    machines: '略高于容量时最繁忙的机器',
    workload: ({ coresPerMachine, products, maxP99Ms }: Workload) =>
      `容量是 p99 不超过 ${maxP99Ms} ms 的最高速率，取多家商店的中位数，每家有 ${count(products)} 件商品。` +
      `nginx 之后的每台机器有 ${coresPerMachine} 个核。`,
    standIn: '内核配额由信号代替。',
    experiment: '打开使用相同负载的实验',
  },
);
