/**
 * The launcher, the chart's schema and the load tester write English only. These tables translate the details of theirs
 * that the console shows. Names and values stay as they are, and so does a text that no row matches.
 */
type Row = readonly [english: RegExp, chinese: string];

function translate(text: string, rows: readonly Row[]): string {
  return rows.reduce((translated, [english, chinese]) => translated.replace(english, chinese), text);
}

/** The steps of a shop's start, and of a trial. */
export const progressInChinese = (text: string): string =>
  translate(text, [
    [/PostgreSQL data folder/g, 'PostgreSQL 数据目录'],
    [/, (\d+) data folders/g, '，$1 个数据目录'],
    [/, (\d+) clusters/g, '，$1 个集群'],
    [/the shop, one process/g, '商店，一个进程'],
    [/services, (\d+) processes/g, '服务，$1 个进程'],
    [/(\d+) of (\d+) ready/g, '$1 / $2 已就绪'],
    [/stop stage (\d+)/g, '停止阶段 $1'],
    [/your PostgreSQL/g, '你的 PostgreSQL'],
    [/\breplicas\b/g, '副本'],
    [/\busers\b/g, '用户'],
    [/(\d+) requests\/s/g, '每秒 $1 个请求'],
    [/the set-up failed, and is repeated: /, '准备失败，正在重试：'],
  ]);

/** Why a value of an experiment file is refused. */
export const refusalInChinese = (text: string): string =>
  translate(text, [
    [/ must be one of /, ' 必须是以下之一：'],
    [/ must be a number of cores, such as 0.2 or 200m/, ' 必须是核数，例如 0.2 或 200m'],
    [/ must look like /, ' 的写法应类似 '],
    [/ must match pattern /, ' 必须符合模式 '],
    [/ must be (>=|<=|>|<) /, ' 必须 $1 '],
    [/ must be (integer|number|string|boolean|object|array)\b/, ' 的类型必须是 $1'],
    [/ needs a value \(null.*/, ' 需要一个值（null 或没有值的键会删除默认值）'],
    [/^a hedge is a second attempt.*/, '对冲请求是第二次尝试，所以 attempts 至少为 2'],
    [
      /^a hedge after (\d+) ms .* after (\d+) ms/,
      '$1 ms 后的对冲请求永远不会发出，因为第一次尝试在 $2 ms 后就已超时',
    ],
    [/ is not the name of a header.*/, ' 不是请求头的名称。请使用字母、数字和连字符。'],
    [/^The header (\S+) cannot be set: .*/, '请求头 $1 由压测工具自己设置。'],
    [/^The header (\S+) is masked.*/, '请求头 $1 的值已像报告中那样被遮盖。请写出真实的值。'],
    [/^The header (\S+) is longer than (\d+).*/, '请求头 $1 超过了 $2 个字符。'],
    [/^The header (\S+) is set twice\./, '请求头 $1 设置了两次。'],
    [/^The value of the header (\S+) must be.*/, '请求头 $1 的值必须是一行可打印的 ASCII 字符。'],
    [/^A load can have at most (\d+) headers\./, '负载最多只能有 $1 个请求头。'],
    [/^A fault is written (\S+), for example /, '故障的写法是 $1，例如 '],
    [/^There is no failpoint (\S+)\. /, '没有故障点 $1。'],
    [/A fault looks like (\S+); see (\S+)\.$/, '故障的写法类似 $1，见 $2。'],
    [/[Dd]id you mean (.*?)\?/, '是不是想写 $1？'],
    [/^(\S+) cannot happen at (\S+); there are /, '$1 不能发生在 $2；可选 '],
    [
      /^A duration is a whole number of ms up to (\d+), .* not /,
      '时长是不超过 $1 的整数毫秒，例如 500 或 3s，而不是 ',
    ],
    [/^Only a pause and a delay have a duration, not (\S+)/, '只有 pause 和 delay 有时长，$1 没有'],
    [/^A process is named like .* not /, '进程的名称类似 coordinator-1，整个服务类似 coordinator，而不是 '],
    [/^#NTH is a whole number from 1 to (\d+).*/, '#NTH 是 1 到 $1 之间的整数，加上 + 表示此后每一次'],
    [/choose from /, '可选 '],
    [/ or /g, ' 或 '],
  ]);

/** A capacity with its bottleneck, the CPU quotas, and the versions of a trial. */
export const limitsInChinese = (text: string): string =>
  translate(text, [
    [/^Capacity of (.*?): /, '$1 的容量：'],
    [/([\d,.]+) requests\/s or more/, '每秒至少 $1 个请求'],
    [/([\d,.]+) requests\/s/, '每秒 $1 个请求'],
    [/ \(between (\S+) and (\S+)\)/, '（介于 $1 和 $2 之间）'],
    [/\. Bottleneck: /, '。瓶颈：'],
    [/the search, since the shop served its highest rate/, '搜索本身，商店承受住了最高的速率'],
    [
      /the load tester, which used (.*); the shop may serve more/,
      '压测工具，它用了 $1；商店也许还能承受更多',
    ],
    [
      /not the load tester; only a shop .* its CPU time/,
      '不是压测工具；只有在本机启动的商店才能显示 CPU 时间',
    ],
    [
      /other programs, which took (.*) of (\S+); stop them, and search again/,
      '其他程序，它们占用了 $2 个核中的 $1；请停止它们再试',
    ],
    [/, whose main thread filled a core \((.*?) in all\)/, '，它的主线程占满了一个核（共 $1）'],
    [/the (\d+) cores of this machine, of which (\S+) used most/, '本机的 $1 个核，其中 $2 用得最多'],
    [
      /no machine, but bursts, .* the busiest was (\S+), with /,
      '不是机器，而是突发、锁、磁盘或商店的限制；最忙的是 $1，用了 ',
    ],
    [
      /not CPU time, but locks, .* the busiest process was /,
      '不是 CPU 时间，而是锁、磁盘或商店的限制；最忙的进程是 ',
    ],
    [/ \(signals stand in for the kernel's CPU quota\)/, '（用信号代替内核的 CPU 配额）'],
    [/the machine of (.*?), which used /, '$1 所在的机器，它用了 '],
    [/(\S+ %) of its (\S+ cores?)/, '$2的 $1'],
    [/; also busy: /, '；同样繁忙：'],
    [/^Machines: /, '机器：'],
    [/; limited by SIGSTOP.*latency/, '；用 SIGSTOP 和 SIGCONT 代替内核的 CPU 配额，这会增加延迟'],
    [/; limited by the kernel's CPU quota/, '；由内核的 CPU 配额限制'],
    [/^Versions of (.*?): /, '$1 的版本：'],
    [/all instances/, '所有实例'],
    [/all others/, '其余实例'],
    [/, then /g, '，然后是 '],
    [/ ran /g, ' 运行 '],
    [/ with /g, '：'],
    [/ and /g, ' 和 '],
    [/ cores?(?![a-z])/g, ' 个核'],
    [/\.$/, '。'],
  ]);
