import type { StagePlan } from '#contract/console/stage-plans.js';
import { language } from '../shell/language.js';

export type StageNumber = 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 9 | 10;

/** The name of a stage, and its four sentences. */
export type Story = Readonly<Record<'name' | 'pressure' | 'change' | 'gain' | 'newProblem', string>>;

/** The English texts are those of the chart, which the command line prints too. */
const chinese: Readonly<Record<StageNumber, Story>> = {
  1: {
    name: '单进程',
    pressure: '商店刚上线，负载未知。',
    change: '一个进程提供整个商店的服务，PostgreSQL 数据库运行在同一台机器上。',
    gain: '一个订单就是一个本地事务：要么全部提交，要么没有任何影响。',
    newProblem: '进程和数据库争用 CPU 和内存。机器一旦故障，两者都不可用。',
  },
  2: {
    name: '数据库独立',
    pressure: '进程和数据库争用 CPU 和内存。机器一旦故障，两者都不可用。',
    change: 'PostgreSQL 迁移到单独的机器。在一台电脑上，运行的两个进程与阶段 1 相同。',
    gain: '进程和数据库可以分别扩容、重启和更换。',
    newProblem: '一个进程处理所有请求，只使用一个 CPU 核。每次重启期间，商店都不可用。',
  },
  3: {
    name: '集群',
    pressure: '一个进程只使用一个 CPU 核。每次重启期间，商店都不可用。',
    change: '运行三个无状态实例，每个实例有自己的地址，由客户端选择其中一个。',
    gain: '三个实例分担请求。一个实例崩溃时，另外两个仍然可用。',
    newProblem: '每个客户端都需要所有地址，并且要自己判断哪些实例可用。',
  },
  4: {
    name: '负载均衡',
    pressure: '每个客户端都需要所有实例的地址，并且要自己判断哪些实例可用。',
    change: 'nginx 在一个地址接收所有请求，并把它们分发给三个实例。',
    gain: '客户端只需要一个地址。实例崩溃或重启时，一个客户端最多遇到一次失败的请求。',
    newProblem: '所有实例都查询同一台 PostgreSQL 服务器，它现在是瓶颈。',
  },
  5: {
    name: '读写分离',
    pressure: '三个实例查询同一台 PostgreSQL 服务器，而且大多数查询是读取。',
    change:
      '主库把日志流式复制到两个副本。每次读取都发往满足其一致性级别的服务器。主库故障时，一个副本提升为主库。',
    gain: '三台服务器分担读取。主库故障只让写入中断几秒，读取不受影响。',
    newProblem: '副本落后于主库。读取可能返回旧数据，每次提交都必须等待副本。',
  },
  6: {
    name: '搜索',
    pressure: '每次列表和搜索都要在数据库里统计全部匹配的商品，而这些服务器同时还要存储订单。',
    change: '搜索服务在内存中保存所有商品的索引，并跟踪数据库的变化。结果页上的商品按主键读取。',
    gain: '一次搜索只需要数据库按主键查询几次，与匹配的商品数量无关。',
    newProblem: '索引落后于数据库，搜索可能漏掉新商品。搜索服务也可能单独故障，而商店的其余部分仍然正常。',
  },
  7: {
    name: '缓存',
    pressure: '大多数读取针对少数热门商品。每次读取都查询数据库，而这些数据很少变化。',
    change: 'Redis 缓存商品，也缓存不存在的商品编号。同一商品同时发生的多次未命中，只产生一次查询。',
    gain: '读取热门商品几乎不再查询数据库。',
    newProblem: '缓存可能返回旧数据。Redis 写满、变慢或不可用时，商店仍须工作。',
  },
  8: {
    name: '数据库拆分',
    pressure: '账户、商品和订单共用一个数据库。它的主库承担所有写入，三者也只能一起迁移和恢复。',
    change: '账户和商品各有一个数据库，订单按账户分片到两个数据库。一个订单现在是一串本地事务。',
    gain: '每个数据库都可以单独迁移和恢复。各用自己的服务器时，它们能确认更多订单。',
    newProblem: '如果进程在两个事务之间崩溃，库存会一直被占用，订单保持待定，直到顾客重试。',
  },
  9: {
    name: '应用拆分',
    pressure: '订单、库存和账户是同一个程序。三个团队只能一起发布，任何一部分都不能单独扩展。',
    change:
      '订单、库存和账户成为独立的应用，通过 REST 互相调用。每次调用都有截止时间，并在另一个实例上重试一次。',
    gain: '每个应用都可以单独发布、扩展和重启。一个应用故障时，其他应用仍然可用。',
    newProblem: '调用可能超时，这时结果未知。订单保持待定，直到顾客重试。崩溃的实例仍然留在地址列表中。',
  },
  10: {
    name: '微服务',
    pressure: '超时之后，订单可能只完成了一半。每个应用的地址列表是固定的，其中包括已经崩溃的实例。',
    change:
      '服务之间通过 gRPC 调用。控制平面检测不可用的实例。协调者为每个订单记录一个决定，由所有服务执行。',
    gain: '跨三个数据库的订单只有一个结果，即使有进程中途崩溃。每个实例都可以不停机更换。',
    newProblem: '每个订单都依赖协调者，备用协调者接管期间订单只能等待。需要运维的进程比任何阶段都多。',
  },
};

export function storyOf(plan: StagePlan): Story {
  if (language.value === 'zh') return chinese[plan.number as StageNumber];
  const name = plan.name.replace('read-write', 'read/write').replaceAll('-', ' ');
  return { ...plan, name: name.charAt(0).toUpperCase() + name.slice(1) };
}
