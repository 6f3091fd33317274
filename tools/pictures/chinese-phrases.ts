import type { Doubt } from '#contract/console/experiment.js';

export const chineseDoubts: Readonly<Record<Doubt['code'], string>> = {
  starved: '本机的 CPU 被其他程序占满',
  'never-acted': '时间线中的一个步骤没有生效',
  'step-late': '时间线中的一个步骤开始得太晚',
  'load-late': '负载发送得太晚',
  'no-response': '没有请求得到预期的响应',
  command: '命令失败，或商店在命令之后没有恢复',
  unmeasured: '有指标无法测量',
};

const figures: Readonly<Record<string, string>> = {
  requests: '请求数',
  'success-rate': '成功率',
  'failure-rate': '失败率',
  'failed-requests': '失败的请求',
  timeouts: '超时数',
  throughput: '吞吐量',
  mean: '平均延迟',
  'slow-share': '慢于 100ms 或失败的占比',
  outage: '最长中断',
  'recovery-time': '恢复时间',
  amplification: '重试放大倍数',
  'double-charges': '重复扣款',
  capacity: '容量',
  share: '响应占比',
  'message-share': '消息占比',
  'busiest-share': '最忙实例的占比',
  'confirmed-orders': '已确认的订单',
  'lost-orders': '丢失的订单',
  'damaged-orders': '受损的订单',
  'repaired-orders': '已修复的订单',
  'damaged-share': '受损订单的占比',
  'two-primaries': '双主时长',
  'half-done-orders': '半完成的订单',
  'stale-reads': '过期读',
  'primary-reads': '主库读取占比',
  'cache-hit-rate': '缓存命中率',
  statements: 'SQL 语句数',
  'rows-read': '读取的行数',
  processes: '进程数',
  memory: '内存',
};

const phrases: readonly (readonly [english: string | RegExp, chinese: string])[] = [
  ['the invariants hold', '不变量成立'],
  ["the customers' books agree with the shop", '顾客的账目与商店一致'],
  ['the shop serves after the command', '商店在命令之后正常服务'],
  ['every version has handled enough orders', '每个版本都处理了足够的订单'],
  ['every route answers rightly', '每条路由都给出正确的响应'],
  [/^a wrong answer on (.+)/, '$1 给出了错误的响应'],
  [/^a new version hangs on (.+)/, '新版本在 $1 上挂起'],
  [/^(.+) still needs (\d+) of (\d+) right answers on (.+)/, '$1 在 $4 上需要 $3 个正确响应，还差 $2 个'],
  [/^(“.+”) from (.+) on ((?:GET|POST) .+)/, '$2 在 $3 上返回$1'],
  ['an invariant is broken', '有不变量被破坏'],
  ['all hold in a round', '有一轮全部成立'],
  ['all hold', '全部成立'],
  [/^broken: /, '被破坏：'],
  ['the shop did not respond to the check', '商店没有响应核对'],
  ['a round had nothing to measure', '有一轮没有可测量的数据'],
  [/^a round had fewer than (\d+) responses/, '有一轮的响应少于 $1 个'],
  [
    /^This machine is busy: other programs take (\S+) of its (\d+) cores\..*/,
    '这台机器很忙：其他程序占用了 $2 个核中的 $1 个。计数和占比仍可判定，但与时间有关的预期可能无法判定。',
  ],
  [
    /^The shop was overloaded before the first step in (“.*”),.*/,
    '在$1中，商店在第一个步骤之前就已过载，因此指标反映的不只是时间线的影响。请降低速率，或停止其他程序。',
  ],
  [/ is at (least|most) (\S+)( and at most \S+)? times that of (.+)/, ' 与 $4 之比 is at $1 $2$3'],
  [', in a doubtful trial', '，但试验存疑'],
  [': the difference is within the spread', '：差别在波动范围之内'],
  [': the load ended before the recovery', '：负载结束时尚未恢复'],
  [/^finding the capacity, /, '正在测量容量：'],
  [' against ', ' 对 '],
  [' is below that of ', ' 低于 '],
  [' is above that of ', ' 高于 '],
  [' is at least ', ' 至少为 '],
  [' is at most ', ' 至多为 '],
  [' and at most ', '，至多为 '],
  [/^slow-share over (\S+)/, '慢于 $1 或失败的占比'],
  [/^share of (\S+)/, '$1 的响应占比'],
  [/^message-share of (\S+)/, '$1 的消息占比'],
  [/ during (\S+)/, '（$1）'],
  [/^(\d+) of ([\d.]+) s$/, '$1 / $2 秒'],
  [/^warm-up$/, '预热'],
];

/** Translates the figures, expectations and observations of `tristate run`. Unknown words stay English. */
export function inChinese(text: string): string {
  let translated = text;
  for (const [english, chinese] of phrases) translated = translated.replace(english, chinese);
  return translated.replace(/^[a-z-]+/, (name) => (Object.hasOwn(figures, name) ? `${figures[name]}` : name));
}
