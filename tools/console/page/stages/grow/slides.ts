import type { Callout } from '#rendering/architecture/draw.js';
import { fillFigures, type Figures } from '../compared-steps.js';

/**
 * A paragraph for each stage: the heading, and then lines with the columns kind, figure, text, and the label in the
 * picture. Every figure is a placeholder of `fillFigures`.
 */
export const slideTexts = {
  en: `One process, one database
gain | | An order is one transaction: all or nothing.
price | | One crash stops the shop.

Move the database out
pain | {cpu own-database} CPU | Shop and database compete for one machine. | overloaded
gain | {gain own-database} | the requests, with CPU quotas as machines. | {gain own-database}
price | | A second machine to operate.

Run three instances
pain | {cpu instances} CPU | One process serves everyone. | overloaded
gain | {gain instances} | the requests, with CPU quotas as machines. | {gain instances}
price | | Two more machines, and clients must choose one.

Add a load balancer
pain | {instance-dies 3} fail | An instance dies, and its clients keep calling it. | down
gain | {instance-dies 4} fail | nginx avoids the dead instance. | {instance-dies 4} fail
price | | One more hop, which can fail too.

Read from replicas
pain | {cpu replicas} CPU | One database answers every read. | overloaded
gain | {gain replicas} | the reads. | {gain replicas}
price | | Two more servers, and stale reads.

Add a search service
pain | {cpu search} CPU | The replicas count every match of a search. | busy
gain | {gain search} | the searches, on twice the CPU quota. | {gain search}
price | | One more machine, and an index that lags.

Add a cache
pain | {cpu cache} CPU | Instances query the same product again and again. | busy
gain | {gain cache} | the reads of a popular product. | {gain cache}
price | | Another copy that can be stale.

Split the database
pain | {database-locked 7} fail | Locking the accounts stops product reads. | locked
gain | {database-locked 8} fail | Products have their own database. | {database-locked 8} fail
price | {loss shared-cluster} | the orders ({gain own-clusters} with four servers), and some can stay half done.

Split the application
pain | {orders-down 8} fail | Bad order code also stops the product reads. | down
gain | {orders-down 9} fail | The inventory runs on its own. | {orders-down 9} fail
price | {latency 9} | for an order, instead of {latency 8}.

Add a coordinator and a control plane
pain | {crash-in-order 9} of {requests:crash-in-order 9} | orders stay half done after a crash. | crashed
gain | {crash-in-order 10} of {requests:crash-in-order 10} | The coordinator's log finishes them. | {crash-in-order 10} half done
price | {processes 10}, not {processes 9} | processes. The control plane watches them, and needs three stores. The shards merge.`,
  zh: `一个进程，一个数据库
gain | | 一个订单就是一个事务：要么全做，要么不做。
price | | 一次崩溃就会停机。

数据库独立部署
pain | CPU {cpu own-database} | 应用和数据库争用一台机器。 | 过载
gain | {gain own-database} | 请求吞吐量。这里的一台机器是一份 CPU 配额。 | {gain own-database}
price | | 多一台机器要运维。

运行三个实例
pain | CPU {cpu instances} | 一个进程服务所有人。 | 过载
gain | {gain instances} | 请求吞吐量。这里的一台机器是一份 CPU 配额。 | {gain instances}
price | | 多两台机器，客户端要自己选择。

加入负载均衡
pain | {instance-dies 3} 失败 | 一个实例宕机，它的客户端仍在访问它。 | 宕机
gain | {instance-dies 4} 失败 | nginx 绕开宕机的实例。 | {instance-dies 4} 失败
price | | 多了一跳，它也可能故障。

从副本读取
pain | CPU {cpu replicas} | 一个数据库承担所有读取。 | 过载
gain | {gain replicas} | 读取吞吐量。 | {gain replicas}
price | | 多两台服务器，可能读到旧数据。

加入搜索服务
pain | CPU {cpu search} | 副本要统计每次搜索的全部匹配。 | 过载
gain | {gain search} | 搜索吞吐量，CPU 配额也翻了一倍。 | {gain search}
price | | 多一台机器，索引有延迟。

加入缓存
pain | CPU {cpu cache} | 实例反复查询同一件商品。 | 过载
gain | {gain cache} | 热门商品的读取吞吐量。 | {gain cache}
price | | 多一份可能过期的数据。

拆分数据库
pain | {database-locked 7} 失败 | 锁住账户，商品页也打不开。 | 被锁住
gain | {database-locked 8} 失败 | 商品有了自己的数据库。 | {database-locked 8} 失败
price | {loss shared-cluster} | 订单吞吐量；四台服务器才有 {gain own-clusters}。订单可能停在半途。

拆分应用
pain | {orders-down 8} 失败 | 订单代码出错，商品也读不了。 | 宕机
gain | {orders-down 9} 失败 | 库存独立运行。 | {orders-down 9} 失败
price | {latency 9} | 完成一个订单，原来是 {latency 8}。

加入协调者和控制平面
pain | {crash-in-order 9} / {requests:crash-in-order 9} | 个订单在崩溃后停在半途。 | 崩溃
gain | {crash-in-order 10} / {requests:crash-in-order 10} | 协调者按日志完成订单。 | {crash-in-order 10} 个半完成
price | {processes 10} 个进程 | 原来是 {processes 9} 个。控制平面监视它们，并需要三个存储节点。分片重新合并。`,
};

const monoliths = ['monolith 1', 'monolith 2', 'monolith 3'];
const replicas = ['postgres 2', 'postgres 3'];

/** By stage: the parts that were the measured bottleneck or that the experiment broke, and the parts that help. */
const marks: Readonly<Record<number, [kind: Callout['kind'], hurt: string[], helping: string[]]>> = {
  2: ['overloaded', ['monolith 1', 'postgres 1'], ['postgres 1']],
  3: ['overloaded', ['monolith 1'], monoliths],
  4: ['down', ['monolith 1'], ['nginx 1']],
  5: ['overloaded', ['postgres 1'], replicas],
  6: ['overloaded', replicas, ['search 1']],
  7: ['overloaded', monoliths, ['redis 1']],
  8: ['down', ['postgres 1'], ['postgres 1']],
  9: ['down', monoliths, ['inventory 1', 'inventory 2']],
  10: ['down', ['order 1', 'order 2'], ['coordinator 1', 'coordinator 2']],
};

interface Beat {
  readonly kind: 'pain' | 'gain' | 'price';
  readonly figure: string;
  readonly text: string;
  readonly label: string;
}

export interface Slide {
  readonly heading: string;
  readonly beats: readonly Beat[];
  /** The marks in the picture before the step, and after it. */
  readonly pain: Callout | undefined;
  readonly gain: Callout | undefined;
  /** The names of the comparisons that the slide quotes. */
  readonly sources: readonly string[];
}

/** Returns the slide for the step to `stage`, without the beats whose figures the recording lacks. */
export function slideOf(stage: number, language: 'en' | 'zh', recording: Figures): Slide {
  const paragraph = slideTexts[language].split('\n\n')[stage - 1] ?? '';
  const [heading = '', ...lines] = fillFigures(paragraph, recording).trimEnd().split('\n');
  const beats = lines.map((line) => {
    // A number stays on the line of its unit.
    const columns = line.replaceAll(/(?<=\d) (?=ms|×)/g, '\u00a0').split('|');
    const [kind, figure, text, label] = columns.map((column) => column.trim());
    return { kind, figure, text, label } as Beat;
  });
  const calloutOf = (beat: Beat['kind'], kind: Callout['kind'], parts: string[]): Callout | undefined => {
    const label = beats.find((one) => one.kind === beat)?.label;
    return label === undefined ? undefined : { kind, parts, label };
  };
  const [kind = 'down', hurt = [], helping = []] = marks[stage] ?? [];
  const sources = paragraph.match(/\{.*?\}/g)?.flatMap((placeholder) => placeholder.slice(1, -1).split(' '));
  const [pain, gain] = [calloutOf('pain', kind, hurt), calloutOf('gain', 'gain', helping)];
  return {
    heading,
    beats,
    pain,
    // The load balancer does not revive the instance.
    gain: gain && { ...gain, despite: stage === 4 ? pain : undefined },
    sources: sources ?? [],
  };
}
