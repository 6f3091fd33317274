import { translations } from '../shell/language.js';

export const texts = translations(
  {
    heading: 'One scenario in detail: an instance dies',
    load: (rate: number, orders: number, seconds: number) =>
      `${rate} requests/s for ${seconds} s, ${orders} of them orders. Halfway, one instance that accepts orders is killed.`,
    stage: 'Stage',
    confirmed: 'Confirmed orders over time',
    outage: 'Without orders',
    outcomes: 'Requests',
    latency: 'p50 · p99',
    processes: 'Processes',
    memory: 'Memory',
    invariants: 'Invariants',
    hold: 'hold',
    broken: 'broken',
    success: 'Success',
    failure: 'Failure',
    timeout: 'Timeout',
    strip: (stage: number, outage: string) =>
      `Stage ${stage}: no confirmed order for ${outage} after the fault`,
    late: (stages: string) =>
      `Some requests were sent late at stage ${stages}: these figures are less exact.`,
  },
  {
    heading: '细看一个场景：一个实例宕机',
    load: (rate: number, orders: number, seconds: number) =>
      `每秒 ${rate} 个请求，其中 ${orders} 个是订单，持续 ${seconds} 秒。中途强制终止一个接收订单的实例。`,
    stage: '阶段',
    confirmed: '随时间确认的订单',
    outage: '无法下单时长',
    outcomes: '请求',
    latency: 'p50 · p99',
    processes: '进程',
    memory: '内存',
    invariants: '不变量',
    hold: '成立',
    broken: '被破坏',
    success: '成功',
    failure: '失败',
    timeout: '超时',
    strip: (stage: number, outage: string) => `阶段 ${stage}：故障后 ${outage} 内没有确认订单`,
    late: (stages: string) => `阶段 ${stages} 有部分请求发送较晚，数据不够精确。`,
  },
);
