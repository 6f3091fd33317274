import { nameSetting } from '#contract/console/balancing-comparison.js';
import type { Conditions } from '#contract/console/balancing.js';
import { duration, translations } from '../shell/language.js';

export const texts = translations(
  {
    heading: 'Which strategy copes best?',
    load: 'Load',
    loads: { 'hot-sku': 'product reads', order: 'orders', foreign: 'my own tool' },
    rate: 'Rate',
    start: 'Start load',
    stop: 'Stop and restore',
    save: 'Save as experiment',
    scheduled: 'Ramps and spikes ▸',
    tryAll: 'Try all six',
    eject: 'ejection',
    ejectFailing: 'Eject failing instances',
    weight: 'weight',
    service: 'Service',
    verbs: { slow: 'Slow', fail: 'Fail', kill: 'Kill' },
    revive: 'Revive',
    states: { down: 'down', silent: 'silent', ejected: 'ejected' },
    faults: { slow: 'slow', fail: 'failing', kill: 'down' },
    inFlight: 'in flight',
    share: 'of traffic',
    customers: 'Latency at the customers',
    servers: 'Latency in the servers',
    mean: 'mean',
    failed: 'failed',
    strategy: 'Strategy',
    conditions: 'Conditions',
    perSecond: 'req/s',
    healthy: 'no fault',
    ended: 'ended:',
    allChanges: 'All changes',
    transition: 'While switching',
    bad: (limitMs: number) => `Failed, or slower than ${limitMs} ms`,
    queueAt: (name: string) => `Queue at ${name}`,
    itsShare: 'its traffic',
    rounds: 'measured',
    'warm-up': 'Warming up, and measuring the shop without its fault …',
    tourEnded: 'The comparison has ended early: ',
    tourEnds: {
      'strategy-changed': 'another program has changed the strategy.',
      'too-little-traffic': 'the shop has too little traffic.',
      failed: 'the shop has not accepted a change.',
    },
    step: (step: number) => `${step} of 6:`,
    repeat: 'Repeating a close case:',
    unseenLosses: 'Only your own tool sees the requests that a killed instance has lost.',
    nginxDown: 'nginx is down, so every request fails. No strategy can help until it is back.',
    notes: {
      best: '★ best',
      close: 'unclear',
      short: 'too short',
      measuring: 'measuring',
      oneClient: 'not ranked: one client',
      lucky: 'not ranked: good luck',
      unlucky: 'not ranked: bad luck',
    },
    strategies: {
      'round-robin': 'Each instance gets the next request in turn, however busy it is.',
      weighted: 'The instances take turns, as often as their weights say.',
      'least-conn': 'The instance with the fewest requests in flight gets the next request.',
      'ip-hash': "The client's address decides, however busy its instance is.",
      'consistent-hash': "The client's account or address decides, on a hash ring.",
      'random-two': 'The less busy of two random instances gets the request.',
    },
    waiting: 'Waiting for the shop …',
    openingAccounts:
      'Opening accounts for the orders. The shop hashes their passwords, which takes some seconds …',
    idle: 'Press "Start load", or send your own:',
    twoLoads: 'Another tool sends load too. To measure only that load, choose "my own tool" above.',
    makeSlow: 'Now press "Slow" on an instance.',
    compare: 'Now choose another strategy, or press "Try all six".',
    tryEjection: 'No strategy avoids an instance that fails fast. Press "Eject failing instances".',
    saved: 'Saved. Repeat it with:',
    restoring: 'Restoring the shop …',
    restored: 'The shop is restored.',
    'restore-failed': 'The shop could not be restored. Press "Stop and restore" again.',
    foreign: "Your own load: these are the servers' figures, without the network and nginx's own errors.",
    visitor: 'Watch a recorded comparison of six strategies. To run your own, press "Visitor" above.',
    tooLight: 'Cannot tell: your tool sends too few requests. Raise its rate, or press "Start load".',
    single: 'This service has one instance, so nothing is balanced. Try the inventory:',
    noNginx: 'nginx comes with stage 4, and live changes of its strategy with stage 10.',
    noControlPlane: 'Strategies, weights and ejection change live only with the control plane of stage 10.',
    restarts: 'Docker or Kubernetes starts a killed instance again.',
    grpcNeedsOrders: 'Only orders cause gRPC calls.',
    weightsIgnored: 'round-robin ignores weights.',
    leaving: 'The shop is restored when the last operator closes the console, or after ten minutes.',
  },
  {
    heading: '哪种策略应对得最好？',
    load: '负载',
    loads: { 'hot-sku': '读取商品', order: '下单', foreign: '自己的工具' },
    rate: '速率',
    start: '开始压测',
    stop: '停止并恢复',
    save: '保存为实验',
    scheduled: '渐增与尖峰 ▸',
    tryAll: '六种全试',
    eject: '异常剔除',
    ejectFailing: '剔除报错的实例',
    weight: '权重',
    service: '服务',
    verbs: { slow: '变慢', fail: '报错', kill: '终止' },
    revive: '重启',
    states: { down: '已停止', silent: '无响应', ejected: '已剔除' },
    faults: { slow: '变慢', fail: '报错', kill: '已停止' },
    inFlight: '处理中',
    share: '流量占比',
    customers: '顾客端延迟',
    servers: '服务端延迟',
    mean: '平均',
    failed: '失败',
    strategy: '策略',
    conditions: '条件',
    perSecond: '请求/秒',
    healthy: '无故障',
    ended: '已结束：',
    allChanges: '所有变更',
    transition: '切换期间',
    bad: (limitMs: number) => `失败或慢于 ${limitMs} ms`,
    queueAt: (name: string) => `${name} 的排队`,
    itsShare: '其流量占比',
    rounds: '测量次数',
    'warm-up': '正在预热，并测量没有故障的商店……',
    tourEnded: '比较提前结束：',
    tourEnds: {
      'strategy-changed': '另一个程序更改了策略。',
      'too-little-traffic': '商店的流量太少。',
      failed: '商店没有接受更改。',
    },
    step: (step: number) => `第 ${step} 种，共 6 种：`,
    repeat: '重测接近的策略：',
    unseenLosses: '被终止的实例丢失了哪些请求，只有你自己的工具能看到。',
    nginxDown: 'nginx 已停止，所有请求都会失败。在它恢复之前，任何策略都无济于事。',
    notes: {
      best: '★ 最佳',
      close: '待定',
      short: '时间太短',
      measuring: '测量中',
      oneClient: '只有一个客户端，不排名',
      lucky: '运气好，不排名',
      unlucky: '运气差，不排名',
    },
    strategies: {
      'round-robin': '各实例轮流接收请求，不论忙闲。',
      weighted: '各实例按权重轮流接收请求。',
      'least-conn': '处理中请求最少的实例接收下一个请求。',
      'ip-hash': '由客户端地址决定实例，不论忙闲。',
      'consistent-hash': '由账户或地址在哈希环上的位置决定实例。',
      'random-two': '随机选两个实例，由较空闲的接收请求。',
    },
    waiting: '正在等待商店……',
    openingAccounts: '正在为下单开户。商店要计算密码的哈希值，需要几秒钟……',
    idle: '点击“开始压测”，或使用自己的工具：',
    twoLoads: '另一个工具也在发送请求。若只想测量它，请在上方选择“自己的工具”。',
    makeSlow: '现在点击某个实例的“变慢”。',
    compare: '现在换一种策略，或点击“六种全试”。',
    tryEjection: '任何策略都避不开快速报错的实例。请点击“剔除报错的实例”。',
    saved: '已保存。用以下命令重复：',
    restoring: '正在恢复商店……',
    restored: '商店已恢复。',
    'restore-failed': '未能恢复商店。请再次点击“停止并恢复”。',
    foreign: '外部负载：数据由服务端测得，不含网络耗时和 nginx 自身的错误。',
    visitor: '可以观看六种策略对比的录像。要自己运行，请点击上方的“访客”。',
    tooLight: '无法判断：你的工具发送的请求太少。请提高速率，或点击“开始压测”。',
    single: '该服务只有一个实例，没有负载均衡。请试试库存服务：',
    noNginx: '阶段 4 才有 nginx，阶段 10 才能实时更改其策略。',
    noControlPlane: '实时更改策略、权重和剔除需要阶段 10 的控制平面。',
    restarts: 'Docker 或 Kubernetes 会重启被终止的实例。',
    grpcNeedsOrders: '只有下单才会产生 gRPC 调用。',
    weightsIgnored: 'round-robin 不考虑权重。',
    leaving: '最后一位操作员关闭控制台或十分钟后，商店会自动恢复。',
  },
);

/** A small share never reads as zero. */
export function percent(share: number): string {
  return share > 0 && share < 0.01 ? '<1 %' : `${Math.round(100 * share)} %`;
}

export function latency(ms: number | undefined): string {
  if (ms === undefined) return '–';
  return ms < 10 ? `${ms.toFixed(1)} ms` : duration(ms);
}

/** Lists the faults and the load. */
export function describeCircumstances({ faults, load }: Conditions): string[] {
  const t = texts();
  const words: Record<string, string> = t.faults;
  return [
    ...faults.map(({ name, what }) => `${what.replace(/^\w+/, (verb) => words[verb] ?? verb)}: ${name}`),
    faults.length === 0 && t.healthy,
    load?.scenario !== 'hot-sku' && t.loads[load?.scenario ?? 'foreign'],
    load && `${load.rate}/s`,
  ].filter((text) => typeof text === 'string');
}

/**
 * Names the difference between two periods, for the mark on the time axis. The mark of a new fault begins with the
 * setting that meets the fault, so that each strategy of a tour has its name.
 */
export function describeChange(before: Conditions | undefined, after: Conditions, all: Conditions[]): string {
  const list = (conditions: Conditions): string[] => [
    ...nameSetting(conditions, [before ?? after, after], texts()).split(' + '),
    ...describeCircumstances(conditions),
  ];
  const [old, next] = [before ? list(before) : [], list(after)];
  const added = next.filter((text) => text && !old.includes(text));
  const hasNewFault = before !== undefined && after.faults.length > before.faults.length;
  if (hasNewFault)
    return [...new Set([nameSetting(after, all, texts()), ...added])].filter(Boolean).join(' · ');
  const removed = old.filter((text) => !next.includes(text));
  return (added.length > 0 ? added : removed.map((text) => `${texts().ended} ${text}`)).join(' · ');
}
