import {
  abilities,
  activities,
  type Ability,
  type Activity,
  type Availability,
  type Cause,
  type CauseCode,
  type ToldAvailability,
} from './availability.js';

interface AvailabilityWords {
  readonly activities: Readonly<Record<Activity, string>>;
  readonly abilities: Readonly<Record<Ability, (activities: string) => string>>;
  /** Orders alone are refused without harm, and customers can repeat them. */
  readonly ordersWait: string;
  readonly reasons: Readonly<Record<CauseCode, (subject: string) => string>>;
  readonly start: (names: string) => string;
  readonly resume: (names: string) => string;
  readonly because: (statement: string, reasons: readonly string[]) => string;
  readonly sentences: (sentences: readonly string[]) => string;
  readonly and: (items: readonly string[]) => string;
  readonly or: (items: readonly string[]) => string;
}

const ofCluster = (cluster: string): string => (cluster === '' ? 'the database' : `the ${cluster} database`);
const isPlural = (names: string): boolean => names.includes(',');
const notResponding = (names: string): string => `${names} ${isPlural(names) ? 'do' : 'does'} not respond`;

const english: AvailabilityWords = {
  activities: { orders: 'orders', pages: 'pages', logIns: 'log-ins' },
  abilities: {
    no: (what) => `${what} fail`,
    partly: (what) => `some ${what} may fail`,
    unknown: (what) => `it is unknown whether ${what} work`,
    yes: (what) => `${what} work`,
  },
  ordersWait: 'orders wait',
  reasons: {
    'no-nginx': () => 'nginx does not respond, and each request passes through it',
    'no-instance': (service) => `no instance of ${service} responds`,
    'instance-gets-requests': (names) => `${notResponding(names)}, and nothing keeps requests away`,
    'no-coordinator': () => 'no coordinator has taken over yet',
    'no-database': (cluster) => `no server of ${ofCluster(cluster)} responds`,
    'no-replica': (cluster) => `no replica${cluster && ` of ${ofCluster(cluster)}`} can confirm a write`,
    'no-failover': () => 'no database failover renews the lease of the primary',
    'no-promotion-without-store': (cluster) =>
      `${ofCluster(cluster)} has no primary, and the store has no quorum to appoint one`,
    'no-safe-promotion': (cluster) =>
      `${ofCluster(cluster)} has no primary, and no running replica is certain to have every confirmed order`,
    'manual-promotion': (cluster) => `${ofCluster(cluster)} has no primary, and its failover is manual`,
    'no-primary': (cluster) => `${ofCluster(cluster)} has no primary yet`,
    'cut-from-primary': (names) => `${names} cannot use the primary`,
    overload: (service) => `${service} is overloaded, and rejects what it cannot answer in time`,
    unexplained: (names) => `requests fail at ${names}, and no report of the shop says why`,
    'no-report': () => 'no process has reported its state',
    'no-quorum': () => 'the store has no quorum, so a failed primary would not be replaced',
    'no-redis': () => 'Redis does not respond, so the database takes its reads',
    'no-search': () => 'search does not respond, so the database answers searches',
    'no-control-plane': () =>
      'the control plane does not respond, so a silent instance would keep its requests',
    'no-added-service': (service) => `no instance of ${service} responds, so its own routes fail`,
    spare: (names) => `${notResponding(names)}, and others do the work`,
  },
  start: (names) => `start ${names}`,
  resume: (names) => `resume or reconnect ${names}`,
  because: (statement, reasons) => `${statement}: ${reasons.join('; ')}`,
  sentences: (all) => all.map((one) => `${one.charAt(0).toUpperCase()}${one.slice(1)}.`).join(' '),
  and: (items) => new Intl.ListFormat('en-GB').format(items),
  or: (items) => new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(items),
};

const ofClusterInChinese = (cluster: string): string => (cluster === '' ? '数据库' : `${cluster} 数据库`);

const chinese: AvailabilityWords = {
  activities: { orders: '下单', pages: '浏览', logIns: '登录' },
  abilities: {
    no: (what) => `无法${what}`,
    partly: (what) => `部分${what}请求可能失败`,
    unknown: (what) => `不确定能否${what}`,
    yes: (what) => `${what}正常`,
  },
  ordersWait: '订单需要等待',
  reasons: {
    'no-nginx': () => 'nginx 没有响应，而每个请求都要经过它',
    'no-instance': (service) => `${service} 的所有实例都没有响应`,
    'instance-gets-requests': (names) => `${names} 没有响应，却仍会收到请求`,
    'no-coordinator': () => '还没有协调者接管',
    'no-database': (cluster) => `${ofClusterInChinese(cluster)}的所有服务器都没有响应`,
    'no-replica': (cluster) => `${cluster && ofClusterInChinese(cluster)}没有副本可以确认写入`,
    'no-failover': () => '没有故障转移服务为主库续租',
    'no-promotion-without-store': (cluster) =>
      `${ofClusterInChinese(cluster)}没有主库，而存储失去了多数派，无法指定新主库`,
    'no-safe-promotion': (cluster) =>
      `${ofClusterInChinese(cluster)}没有主库，而运行中的副本未必有全部已确认的订单`,
    'manual-promotion': (cluster) => `${ofClusterInChinese(cluster)}没有主库，而故障转移是手动的`,
    'no-primary': (cluster) => `${ofClusterInChinese(cluster)}暂时没有主库`,
    'cut-from-primary': (names) => `${names} 无法使用主库`,
    overload: (service) => `${service} 过载，会拒绝来不及处理的请求`,
    unexplained: (names) => `${names} 上有请求失败，而商店的报告没有说明原因`,
    'no-report': () => '没有进程报告自己的状态',
    'no-quorum': () => '存储失去了多数派，主库一旦故障将无法替换',
    'no-redis': () => 'Redis 没有响应，读取改由数据库承担',
    'no-search': () => 'search 没有响应，搜索改由数据库承担',
    'no-control-plane': () => '控制平面没有响应，无响应的实例将不会被摘除',
    'no-added-service': (service) => `${service} 的所有实例都没有响应，它自己的路由不可用`,
    spare: (names) => `${names} 没有响应，工作由其他进程承担`,
  },
  start: (names) => `请启动 ${names}`,
  resume: (names) => `请恢复或重新连接 ${names}`,
  because: (statement, reasons) => `${statement}：${reasons.join('；')}`,
  sentences: (all) => all.map((one) => `${one}。`).join(''),
  and: (items) => new Intl.ListFormat('zh').format(items),
  or: (items) => items.join(' 或 '),
};

export function withText(availability: Availability): ToldAvailability {
  const [en, zh] = [describeAvailability(availability, 'en'), describeAvailability(availability, 'zh')];
  return { ...availability, text: { en, zh } };
}

/** Says what customers can do now, why not more, and what an operator can do. The worst news comes first. */
export function describeAvailability(availability: Availability, language: 'en' | 'zh'): string {
  const words = language === 'zh' ? chinese : english;
  const { causes } = availability;
  const [first = '', ...others] = abilities.flatMap((ability) => {
    const able = activities.filter((activity) => availability[activity] === ability);
    if (able.length === 0) return [];
    if (ability === 'no' && able.join() === 'orders') return words.ordersWait;
    return words.abilities[ability](words.and(able.map((activity) => words.activities[activity])));
  });
  // Several clusters can have the same reason and the same remedy.
  const reasons = new Set(causes.map(({ code, subject }) => words.reasons[code](subject)));
  const remedies = new Set(causes.flatMap((cause) => describeRemedy(cause, words)));
  return words.sentences([
    reasons.size === 0 ? first : words.because(first, [...reasons]),
    ...others,
    ...remedies,
  ]);
}

function describeRemedy({ awaited }: Cause, words: AvailabilityWords): string[] {
  if (awaited.length === 0) return [];
  const down = awaited.filter(({ state }) => state === 'down');
  const names = words.or((down.length > 0 ? down : awaited).map(({ name }) => name));
  return [down.length > 0 ? words.start(names) : words.resume(names)];
}
