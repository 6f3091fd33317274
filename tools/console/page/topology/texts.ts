import type { NodeRole, ShopNode } from '#contract/console/live.js';
import { busyPercent, formatCores, isMachineFull } from '#contract/machines.js';
import { count, duration, translations } from '../shell/language.js';
import { hasJumped } from '../theatre/words/words.js';
import type { LeadingRole } from './takeovers.js';

export const texts = translations(
  {
    heading: 'Processes and their calls',
    loading: 'Reading the state of the shop …',
    noShop: 'No shop runs. The processes appear here as soon as one starts.',
    visitors: 'visitors',
    perSecond: (rate: string) => `${rate}/s`,
    down: (time: string) => `✕ down ${time}`,
    silent: (time: string) => `? silent ${time}`,
    unreported: '? no report',
    drained: 'drained',
    ejected: 'ejected',
    cpu: (percent: number) => `CPU ${percent} %`,
    machine: (percent: number, cores: number) => `machine: ${percent} % of ${formatCores(cores)}`,
    sharedWith: (names: string) => `shared by ${names}`,
    standIn: 'limited by signals',
    gauge: 'machine load',
    hits: (percent: number) => `${percent} % hits`,
    term: (term: number) =>
      `term ${count(term)}: +1 with each takeover${hasJumped(term) ? ', a million with each new primary' : ''}`,
    roles: {
      primary: 'primary',
      replica: 'replica',
      'old-primary': 'former primary',
      active: 'active',
      standby: 'standby',
      leader: 'leader',
      follower: 'follower',
    } satisfies Record<NodeRole, string>,
    newRoles: { primary: 'new primary', active: 'took over', leader: 'new leader' } satisfies Record<
      LeadingRole,
      string
    >,
    takeovers: {
      primary: (name: string, former: string) => `${name} is the new primary, in place of ${former}`,
      active: (name: string, former: string) => `${name} took over from ${former}`,
      leader: (name: string, former: string) => `${name} is the new leader, in place of ${former}`,
    },
    lag: (time: string) => `replica, lag ${time}`,
    leaseExpired: 'no lease, refuses writes',
    waitsFor: { replica: 'primary, no replica', server: 'may lack orders' },
    database: (name: string) => `${name} DB`,
    modes: { none: 'async', flush: 'sync: flush', remote_apply: 'sync: apply' },
    sides: 'sides of the partition',
    traffic: 'Simulated visitors',
    trafficNeedsOperator: 'They only read products. With an operator session, they also order.',
    lines: { call: 'calls', watch: 'monitoring', broken: 'broken link' },
    answered: 'answered',
    refused: 'refused',
    unanswered: 'no response',
    requests: 'Requests since this page was opened',
    scale: (calls: number) => (calls === 1 ? '1 dot = 1 call' : `1 dot = ${calls} calls`),
    choose: 'Choose a process to see its state, to kill it, or to slow it down.',
    controlPlane: (state: string) => `control plane: ${state}`,
    console: (state: string) => `console: ${state}`,
    responding: 'responding',
    inFlight: (requests: number) => `${requests} requests in flight`,
    operatorNeeded: 'Only operators can break processes',
    launcherNeeded: 'Only the launcher of a shop on this machine can do this',
    drainNeedsStage10: 'Only stage 10 has a control plane, which drains processes',
    lastInstance: 'It is the last instance of its service',
    noResponse: 'The process does not respond.',
    follow: 'Follow an order',
    followAgain: 'Replay',
    ordering: 'Placing an order …',
    slower: (times: number) => `${times} times slower, long waits are cut`,
    diagram: 'Show the diagram',
    end: 'End',
    table: 'Calls since this page was opened',
    from: 'From',
    to: 'To',
  },
  {
    heading: '进程及其调用',
    loading: '正在读取商店状态……',
    noShop: '没有运行中的商店。商店启动后，进程会显示在这里。',
    visitors: '访客',
    perSecond: (rate: string) => `${rate} 次/秒`,
    down: (time: string) => `✕ 已停止 ${time}`,
    silent: (time: string) => `? 无响应 ${time}`,
    unreported: '? 状态未知',
    drained: '已摘除流量',
    ejected: '已被剔除',
    cpu: (percent: number) => `CPU ${percent} %`,
    machine: (percent: number, cores: number) => `机器：${cores} 核，已用 ${percent} %`,
    sharedWith: (names: string) => `由 ${names} 共用`,
    standIn: '通过信号限制',
    gauge: '机器负载',
    hits: (percent: number) => `命中率 ${percent} %`,
    term: (term: number) =>
      `任期 ${count(term)}：每次接管加一${hasJumped(term) ? '，每换一次主库跳增一百万' : ''}`,
    roles: {
      primary: '主库',
      replica: '副本',
      'old-primary': '原主库',
      active: '活跃',
      standby: '备用',
      leader: '领导者',
      follower: '跟随者',
    },
    newRoles: { primary: '新主库', active: '已接管', leader: '新领导者' },
    takeovers: {
      primary: (name: string, former: string) => `${name} 取代 ${former}，成为新主库`,
      active: (name: string, former: string) => `${name} 已接管 ${former} 的工作`,
      leader: (name: string, former: string) => `${name} 取代 ${former}，成为新领导者`,
    },
    lag: (time: string) => `副本，落后 ${time}`,
    leaseExpired: '租约过期，拒绝写入',
    waitsFor: { replica: '主库，等待副本', server: '副本，可能缺订单' },
    database: (name: string) => `${name} 库`,
    modes: { none: '异步', flush: '同步：flush', remote_apply: '同步：apply' },
    sides: '网络分区的各侧',
    traffic: '模拟访客',
    trafficNeedsOperator: '模拟访客只浏览商品。有操作员会话时，他们还会下单。',
    lines: { call: '调用', watch: '监控', broken: '中断的链路' },
    answered: '已响应',
    refused: '已拒绝',
    unanswered: '无响应',
    requests: '打开本页以来的请求',
    scale: (calls: number) => `1 个点 = ${calls} 次调用`,
    choose: '选择一个进程，查看其状态，或将其强制终止、变慢。',
    controlPlane: (state: string) => `控制平面：${state}`,
    console: (state: string) => `控制台：${state}`,
    responding: '正常响应',
    inFlight: (requests: number) => `${requests} 个请求处理中`,
    operatorNeeded: '只有操作员可以破坏进程',
    launcherNeeded: '只有本机商店的启动器可以执行此操作',
    drainNeedsStage10: '只有阶段 10 有控制平面，可以摘除进程的流量',
    lastInstance: '这是该服务的最后一个实例',
    noResponse: '该进程没有响应。',
    follow: '跟踪一个订单',
    followAgain: '重播',
    ordering: '正在下单……',
    slower: (times: number) => `慢放 ${times} 倍，长时间的等待已缩短`,
    diagram: '查看时空图',
    end: '结束',
    table: '打开本页以来的调用',
    from: '调用方',
    to: '被调用方',
  },
);

/**
 * The most important fact about a process in a few words.
 *
 * @param figures means of the latest frames, which change less than those of one frame
 * @param fault an injected fault that does not stop the process from responding
 */
export function describeNode(
  node: ShopNode,
  { latencyMs, cpuPercent, rate = 0 }: Record<'latencyMs' | 'cpuPercent' | 'rate', number | undefined>,
  fault: string | undefined,
): string {
  const t = texts();
  const { state, silentMs, role, lagMs, hitPercent, machine } = node;
  if (node.isUnreported) return t.unreported;
  if (state === 'down') return t.down(duration(silentMs));
  if (state === 'silent') return t.silent(duration(silentMs));
  if (node.lease === 'expired') return t.leaseExpired;
  if (node.waitsFor !== undefined) return t.waitsFor[node.waitsFor];
  if (node.ejected) return t.ejected;
  if (fault !== undefined) return role === undefined ? fault : `${t.roles[role]} · ${fault}`;
  if (node.draining === true) return t.drained;
  // A full machine matters more than a latency, which it explains.
  if (machine && isMachineFull(machine) && role === undefined) return t.cpu(busyPercent(machine));
  if (role === 'replica' && lagMs !== undefined) return t.lag(duration(lagMs));
  if (role !== undefined) return t.roles[role];
  if (hitPercent !== undefined) return t.hits(hitPercent);
  if (latencyMs !== undefined) return `${rate < 1 ? '<1' : count(rate)}/s · ${duration(latencyMs)}`;
  if (machine) return t.cpu(busyPercent(machine));
  return cpuPercent === undefined ? '' : t.cpu(Math.round(cpuPercent));
}

export function describeMachine(machine: NonNullable<ShopNode['machine']>): string {
  const t = texts();
  const { cores, processes, method } = machine;
  return [
    t.machine(busyPercent(machine), cores),
    ...(processes.length > 1 ? [t.sharedWith(processes.join(' + '))] : []),
    ...(method === 'signals' ? [t.standIn] : []),
  ].join(' · ');
}

/** States of a process in the control plane. */
export const memberStates = translations<Readonly<Record<string, string>>>(
  { alive: 'alive', suspect: 'heartbeats are late', dead: 'declared dead', leaving: 'leaving' },
  { alive: '存活', suspect: '心跳迟到', dead: '已判定失效', leaving: '正在离开' },
);
