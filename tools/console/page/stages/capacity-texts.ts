import type { CapacityRow } from '#contract/console/evolution.js';
import { secondsPerClick } from '#pictures/capacity.js';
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
    capacity: 'Capacity',
    measure: 'higher is better',
    customers: 'Customers',
    bottleneck: 'Bottleneck',
    noGain: 'no gain',
    limiter: (name: string) => name,
    carries: (customers: string, limiter: string) => `${customers} customers · bottleneck: ${limiter}`,
    computer: 'The computer of the recording was the limit: the stage could serve more.',
    machines: 'The busiest machines, just above the capacity',
    workload: ({ coresPerMachine, products, percent, maxP99Ms }: Workload) =>
      `Capacity is the highest rate with a p99 of at most ${maxP99Ms} ms, as the median of three searches. ` +
      `Each machine has ${coresPerMachine} core. All stages get ${count(products)} products and the same requests, ` +
      `${percent.order}\u00a0% of them orders. A customer clicks every ${secondsPerClick} s.`,
    standIn: "Signals stood in for the kernel's quota.",
    experiment: 'Open the experiment with this workload',
  },
  {
    capacity: '容量',
    measure: '越高越好',
    customers: '顾客数',
    bottleneck: '瓶颈',
    noGain: '无提升',
    limiter: (name: string) => chineseLimiters[name] ?? name,
    carries: (customers: string, limiter: string) => `${customers} 位顾客 · 瓶颈：${limiter}`,
    computer: '瓶颈是录制所用的电脑：这个阶段还能服务更多。',
    machines: '略高于容量时最繁忙的机器',
    workload: ({ coresPerMachine, products, percent, maxP99Ms }: Workload) =>
      `容量是 p99 不超过 ${maxP99Ms} ms 的最高速率，取三次查找的中位数。每台机器有 ${coresPerMachine} 个核。` +
      `所有阶段都使用 ${count(products)} 件商品和相同的请求，其中 ${percent.order} % 是订单。每位顾客每 ${secondsPerClick} 秒点击一次。`,
    standIn: '内核配额由信号代替。',
    experiment: '打开使用相同负载的实验',
  },
);
