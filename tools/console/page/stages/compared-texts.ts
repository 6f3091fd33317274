import type { Ratio } from '#contract/console/comparison.js';
import type { ComparedStep } from './compared-steps.js';

const en = {
  load: (text: string) => `Workload: ${text.replace('; ', '\nCondition: ')}`,
  side: (stage: number, shop?: string) => `Stage ${stage}: ${shop}`,
  failed: (requests: number) => ` (${requests} failed)`,
  verdicts: (isLower: boolean) => ({
    gain: 'the throughput',
    loss: 'the throughput: a loss',
    same: isLower ? 'an uncertain loss' : 'an uncertain gain',
  }),
  range: ({ min, max, median, agreeing, turns }: Ratio) =>
    `median; range ${min.toFixed(2)} to ${max.toFixed(2)}\n${median < 1 ? 'slower' : 'faster'} in ${agreeing} of ${turns} rounds`,
  oneRun: 'lower is better\none run of each shop',
  price: 'Cost: ',
  batching:
    'By default, stage 10 wins much of this back: concurrent orders share one commit. A monolith could batch too.',
  relative: (stage: number) => `Throughput, relative to stage ${stage}`,
  conditions: 'Conditions',
  method:
    'Recorded on one computer, where a machine is a CPU quota. Each comparison has its own workload, so the ratios do not multiply. Latencies are medians from one run of each shop.',
  costs: ['processes', 'a lone request without quotas'],
  /** The columns: name, question, shop before, shop after, price, and a condition that replaces the recorded condition. */
  steps: `
own-database | Does a machine for the database help? | one machine | two machines | a second machine to operate, and a network that can fail.
instances | Do more instances raise throughput? | one instance | three instances | two more machines, and clients must choose an instance.
instance-dies | Does a load balancer hide a crash? | clients choose an instance | nginx chooses | one more hop, and nginx itself can fail. | reads and orders; one of three instances is down, and clients do not retry. Counted from half a second after the crash.
replicas | Do replicas serve more reads? | one database server | a primary and two replicas | two more servers, and a read can be stale.
search | Does a search service answer more searches? | PostgreSQL searches | a search service | one more machine, and an index that can miss a new product.
cache | Does a cache serve more reads? | no cache | Redis | one more server, and another copy that can be stale.
null-values | Do null values stop a flood of missing products? | without null values | with null values | a cache entry for each missing product that is requested.
database-locked | Can customers browse while the accounts are locked? | one database | four databases | an order is several transactions, and can stay half done. | product pages and orders; the database of the accounts is locked
shared-cluster | Does splitting the database raise throughput? | one database | four databases on one server | an order is several transactions, and can stay half done.
own-clusters | Does a server per database raise throughput? | one database | four databases on four servers | three more servers, and orders can still stay half done.
orders-down | Can customers browse while ordering is down? | one application | three applications | an order waits for remote calls, which can time out. | product reads; all instances that take orders are down
crash-in-order | Who finishes an order after a crash? | no coordinator | a coordinator | each order waits for the log, and there are more processes to operate. | orders; the order instances are killed during the payment, and nobody retries
large-machine | Do services beat the monolith on the same two cores? | the monolith | services without batching | remote calls and a commit protocol in every order.`,
};

const zh: typeof en = {
  load: (text) => `负载：${text.replace('；', '\n条件：')}`,
  side: (stage, shop) => `阶段 ${stage}：${shop}`,
  failed: (requests) => `（${requests} 个失败）`,
  verdicts: (isLower) => ({
    gain: '吞吐量之比',
    loss: '吞吐量之比：不升反降',
    same: isLower ? '下降，但不确定' : '提升，但不确定',
  }),
  range: ({ min, max, median, agreeing, turns }) =>
    `中位数；范围 ${min.toFixed(2)} 至 ${max.toFixed(2)}\n${turns} 轮中有 ${agreeing} 轮更${median < 1 ? '慢' : '快'}`,
  oneRun: '越低越好\n每家商店运行一次',
  price: '代价：',
  batching: '阶段 10 默认开启批处理，同时到达的订单共用一次提交，能挽回大部分损失。单体同样可以批处理。',
  relative: (stage) => `吞吐量，以阶段 ${stage} 为基准`,
  conditions: '测量条件',
  method:
    '在一台电脑上录制，一台机器就是一份 CPU 配额。每次对比使用各自的负载，所以倍数不能相乘。延迟是每家商店运行一次的中位数。',
  costs: ['进程', '无配额时的单个请求'],
  steps: `
own-database | 给数据库单独一台机器有用吗？ | 一台机器 | 两台机器 | 多一台机器要运维，中间的网络也可能故障。 | 读取，外加 # % 的订单；每台机器 # 核
instances | 更多实例能处理更多请求吗？ | 一个实例 | 三个实例 | 多两台机器，客户端要自己选择实例。 | 读取，外加 # % 的订单；每个实例 # 核
instance-dies | 负载均衡能掩盖崩溃吗？ | 客户端选择实例 | nginx 选择实例 | 多了一跳，nginx 自己也可能故障。 | 读取和订单；三个实例中有一个宕机，客户端不重试。从崩溃后半秒算起。
replicas | 副本能处理更多读取吗？ | 一台数据库服务器 | 一个主库和两个副本 | 多两台服务器，可能读到旧数据。 | # 件商品的列表和搜索；每台 PostgreSQL 服务器 # 核
search | 搜索服务能处理更多搜索吗？ | 由 PostgreSQL 搜索 | 搜索服务 | 多一台机器，索引可能漏掉新商品。 | 搜索 # 件商品；每台 PostgreSQL 服务器 # 核，搜索服务 # 核
cache | 缓存能处理更多读取吗？ | 没有缓存 | Redis | 多一台服务器，多一份可能过期的数据。 | 读取同一件商品；一个实例 # 核，每台 PostgreSQL 服务器 # 核
null-values | 空值能挡住缓存穿透吗？ | 不缓存空值 | 缓存空值 | 每件被请求却不存在的商品都占一个缓存条目。 | 读取 # 件不存在的商品，关闭过滤器；一个实例 # 核，每台 PostgreSQL 服务器 # 核
database-locked | 账户被锁住时，顾客还能浏览吗？ | 一个数据库 | 四个数据库 | 一个订单是多个事务，可能停在半途。 | 商品页和订单；账户所在的数据库被锁住
shared-cluster | 拆分数据库能提高吞吐量吗？ | 一个数据库 | 四个数据库，一台服务器 | 一个订单是多个事务，可能停在半途。 | 订单；没有副本；每台 PostgreSQL 服务器 # 核
own-clusters | 每个数据库一台服务器，能提高吞吐量吗？ | 一个数据库 | 四个数据库，四台服务器 | 多三台服务器，订单仍可能停在半途。 | 订单；没有副本；每台 PostgreSQL 服务器 # 核
orders-down | 无法下单时，顾客还能浏览吗？ | 一个应用 | 三个应用 | 订单要等待远程调用，调用可能超时。 | 读取商品；所有接单实例都已宕机
crash-in-order | 崩溃之后，谁来完成订单？ | 没有协调者 | 有协调者 | 每个订单都要等待日志，需要运维的进程更多。 | 订单；接单实例在付款时被强制终止，没有人重试
large-machine | 同样两个核，微服务能胜过单体吗？ | 单体 | 微服务，无批处理 | 每个订单都需要远程调用和提交协议。 | 订单；没有批处理和配额；两家商店和压测程序共用两个核`,
};

export const comparedTexts = { en, zh };

/** Returns the columns of `steps` that follow the name. Each `#` becomes the next number of the recorded condition. */
export function describeStep({ name, condition = '' }: ComparedStep, language: 'en' | 'zh'): string[] {
  const numbers = condition.match(/[\d.,]*\d/g);
  const line = comparedTexts[language].steps.split('\n').find((text) => text.startsWith(`${name} `));
  const filled = `${line} | ${condition}`.replaceAll('#', () => numbers?.shift() ?? '#');
  return filled.split(' | ').slice(1, 6);
}
