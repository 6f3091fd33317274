import { stageNames, stateNames, type ShownRow } from '#rendering/matrix.js';
import { language, translations } from '../shell/language.js';

export const texts = translations(
  {
    heading: 'What each stage fixes and breaks',
    stages: stageNames,
    method: (versions: string) => `Default shops · Tristate ${versions}`,
    stage: 'Stage',
    states: stateNames,
    atEachStage: (measure: string) => `At each stage: ${measure}`,
    limit: (figure: string) => `A stage passes with up to ${figure}.`,
    requests: 'The requests of this run. They can all succeed while the figure above is bad.',
    lowerIsBetter: 'Lower is better.',
    opens: 'Each cell opens its measurement.',
    recorded: (date: string, cores: number, memoryGb: number, version: string) =>
      `Recorded on ${date} with Tristate ${version}, on ${cores} cores with ${memoryGb} GB of memory.`,
    again: 'To record all stages on this machine:',
    asFile: 'As one file:',
    runOf: (stage: number, pressure: string) => `Stage ${stage}: ${pressure}`,
    before: (stage: number, figure: string) => `Stage ${stage} had ${figure}.`,
    experiment: 'Open the experiment with this load and these faults',
  },
  {
    heading: '每个阶段解决了什么、带来什么新问题',
    stages: '单进程,独立库,集群,负载均衡,读写分离,搜索,缓存,分库,应用拆分,微服务'.split(','),
    method: (versions: string) => `默认配置 · Tristate ${versions}`,
    stage: '阶段',
    states: {
      cured: '这一步解决',
      eased: '缓解',
      prevented: '已防住',
      broken: '这一步的新问题',
      good: '通过',
      partly: '部分通过',
      bad: '未通过',
      price: '代价',
      doubtful: '结果存疑',
      unmeasured: '未测量',
    },
    atEachStage: (measure: string) => `各阶段：${measure}`,
    limit: (figure: string) => `不超过 ${figure} 即算通过。`,
    requests: '这次运行的请求。即使上面的指标很差，请求也可能全部成功。',
    lowerIsBetter: '数值越低越好。',
    opens: '点击任意一格可查看它的测量。',
    recorded: (date: string, cores: number, memoryGb: number, version: string) =>
      `${date} 用 Tristate ${version} 录制，机器有 ${cores} 个核、${memoryGb} GB 内存。`,
    again: '在本机录制所有阶段：',
    asFile: '导出为一个文件：',
    runOf: (stage: number, pressure: string) => `阶段 ${stage}：${pressure}`,
    before: (stage: number, figure: string) => `阶段 ${stage} 为 ${figure}。`,
    experiment: '打开使用相同负载和故障的实验',
  },
);

type RowTexts = Pick<ShownRow, 'pressure' | 'measure' | 'note'>;

/** By the id of a row. The recording has the English texts. */
const chinese: Readonly<Record<string, RowTexts>> = {
  throughput: { pressure: '一台机器过载', measure: '吞吐量的倍数' },
  'instance-dies': { pressure: '一个实例宕机', measure: '失败的请求' },
  'many-reads': { pressure: '大量读取', measure: '落在主库上的读取' },
  'database-hangs': { pressure: '数据库卡住 10 秒', measure: '无法下单时长' },
  searches: { pressure: '搜索', measure: '每次搜索读取的行数' },
  'hot-products': { pressure: '热门商品和不存在的商品', measure: '每次读取的 SQL 语句数' },
  'database-locked': { pressure: '账户数据库被锁住', measure: '失败的商品读取' },
  'orders-down': { pressure: '订单服务宕机', measure: '失败的商品读取' },
  'crash-in-order': { pressure: '订单中途崩溃', measure: '半完成的订单' },
  'stale-reads': {
    pressure: '副本延迟',
    measure: '新订单的过期读',
    note: '默认级别“读己之写”防住了“最终一致性”级别下的过期读。',
  },
  latency: { pressure: '下单延迟', measure: '中位数，无故障时' },
  memory: { pressure: '内存', measure: '所有进程合计' },
};

export function textsOf(row: ShownRow): RowTexts {
  return (language.value === 'zh' ? chinese[row.id] : undefined) ?? row;
}
