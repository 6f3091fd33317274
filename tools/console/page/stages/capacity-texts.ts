import type { CapacityRow } from '#contract/console/evolution.js';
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

export const texts = translations(
  {
    rows: { capacity: 'Browsing', sale: 'Sale' },
    measure: { capacity: 'requests, higher is better', sale: 'orders, higher is better' },
    cores: 'Cores',
    coresMeasure: 'of all machines',
    clusters: (clusters: number) => `${clusters} DB clusters`,
    bottleneck: 'Bottleneck',
    same: 'same',
    limiter: (name: string) => name,
    carries: (cores: number, limiter: string) => `${cores} cores · bottleneck: ${limiter}`,
    computer: 'The computer of the recording was the limit: the stage could serve more.',
    machines: 'The busiest machines, just above the capacity',
    workload: ({ coresPerMachine, products, maxP99Ms }: Workload) =>
      `Capacity is the highest rate with a p99 of at most ${maxP99Ms} ms, as the median of separate shops with ${count(products)} products. ` +
      `Each machine behind nginx has ${coresPerMachine} core. ` +
      'From stage 8 on, each database has a PostgreSQL cluster of its own.',
    standIn: "Signals stood in for the kernel's quota.",
    experiment: 'Open the experiment with this workload',
  },
  {
    rows: { capacity: '浏览', sale: '促销' },
    measure: { capacity: '请求数，越高越好', sale: '订单数，越高越好' },
    cores: '核数',
    coresMeasure: '所有机器合计',
    clusters: (clusters: number) => `${clusters} 个库集群`,
    bottleneck: '瓶颈',
    same: '持平',
    limiter: (name: string) => chineseLimiters[name] ?? name,
    carries: (cores: number, limiter: string) => `${cores} 个核 · 瓶颈：${limiter}`,
    computer: '瓶颈是录制所用的电脑：这个阶段还能服务更多。',
    machines: '略高于容量时最繁忙的机器',
    workload: ({ coresPerMachine, products, maxP99Ms }: Workload) =>
      `容量是 p99 不超过 ${maxP99Ms} ms 的最高速率，取多家商店的中位数，每家有 ${count(products)} 件商品。` +
      `nginx 之后的每台机器有 ${coresPerMachine} 个核。从阶段 8 起，每个数据库有自己的 PostgreSQL 集群。`,
    standIn: '内核配额由信号代替。',
    experiment: '打开使用相同负载的实验',
  },
);
