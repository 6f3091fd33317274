/**
 * The second talk, in English and Chinese: one shop grows from stage 1 to stage 10 while it sells. Each step has a screen
 * for its pressure and its change, and a screen for its measured gain and its price. The notes name buttons in quotation
 * marks, and a test presses them. fill-notes.ts explains the placeholders.
 */
export const fifteenMinutes: [en: string, zh: string] = [
  `# One shop grows through ten stages, in 15 minutes

/
Today one shop grows through ten architectures while it sells. At each step we ask what it buys, and what it costs.
The first customer is this room. Press "Buy". We will look for this order after every step.

/grow/1
This is the whole shop: one process and one database. An order is one local transaction.
Simulated visitors are buying now. Watch three things at the bottom: the confirmed orders, the failed requests, and your order.

/grow/2
Application and database compete for one machine, so the database moves out. Press "Grow to stage 2". The orange bars are an outage: nothing stands in front of the shop to hide a restart.

/stages/all?compare=own-database
We recorded both shops side by side, and loaded them in turns. A machine here is a CPU quota on one computer, so read the ratio, not the rates. The range runs from the worst turn to the best. The command at the bottom repeats it.

Twice the hardware serves {gain own-database} times the requests.
Twice the hardware serves {same own-database} times the requests, but the turns disagree.
The application gains only the CPU time that the database used.

/grow/3
Now the one process is the limit, and its crash closes the shop. We start three instances without state. Press "Grow to stage 3". This is our second outage.

/stages/all?compare=instances
Three instances serve {gain instances} times the requests, as long as the database has room. But every client must know all addresses, and which of them work.

/grow/4
Clients should not have to find a working instance. A load balancer does it for them. Press "Grow to stage 4". This is the last outage: remember the number of failed requests.

/stages/all?compare=instance-dies
This step buys availability, not speed. These clients never try another instance. From half a second after the crash, {instance-dies 3} of their requests fail without nginx, and {instance-dies 4} with it. Many shops can stop here.

/grow/5
All instances query one database, mostly to read. Two replicas join it. Press "Grow to stage 5". The new processes start beside the old processes, and requests only wait for a moment.

/stages/all?compare=replicas
Where the database is the limit, replicas give {gain replicas} times the reads, and a replica can replace a failed primary. But replicas lag, and take no writes.

Each comparison has the load that its step is for, so the ratios do not multiply.

/grow/6
Even with indexes, the database counts all matches of a search. A search service gets its own index. Press "Grow to stage 6". The counter keeps running.

/stages/all?compare=search
The shop answers {gain search} times the searches.
The shop answers {same search} times the searches, which is no clear gain.
The added machine doubles the CPU time for searching, which explains much of that. The database has less work: in another run it read {searches 6} rows for a search instead of {searches 5}.

/grow/7
Everyone reads the same few products, so we add a cache. Press "Grow to stage 7". So far we have only added parts, and no order has had to move.

/stages/all?compare=cache
A popular product is served {gain cache} times as often. This is the best case for a cache: it does nothing for orders.

/stages/all?compare=null-values
A missing product is never in the cache, so each request for it reaches the database. A null value caches the absence, and gives {gain null-values} times the answers.

That works only if the same ids return. Against random ids the shop has a filter of known products, which is off here.

/grow/8
One primary takes every write, and one schema change can stop the whole shop. So we split the database under load, which is the risky step. Press "Grow to stage 8".

Copy while selling, compare, hold the requests, block writes to the old database, switch. Without that block, a late order would be lost. Look: your order has moved, and is still there.

/stages/all?compare=shared-cluster
The step that you just saw is a loss: {loss shared-cluster} times the orders.
The step that you just saw shows no gain: {same shared-cluster} times the orders. A separate benchmark found a clear loss.
The same server now commits several transactions for each order. We have only gained databases that can be changed alone.

/stages/all?compare=own-clusters
The split pays when each database gets its own server: {gain own-clusters} times the orders, for four times the database hardware.

/grow/9
Three teams release one program, and fail together. We split it into three applications. Press "Grow to stage 9".

/stages/all?compare=orders-down
This step buys independence, not speed. Suppose that a bad release kills every process with order code. At stage 8, that is the whole shop. So {orders-down 8} of the product reads failed before, and {orders-down 9} now. But an order takes {latency 9} instead of {latency 8}.

/grow/10
Since stage 8, a crash can leave an order half done. A coordinator now logs each decision. Press "Grow to stage 10". The data moves once more, and there is your order from stage 1.

/stages/all?compare=crash-in-order
The same crash leaves {crash-in-order 9} orders half done without the coordinator, and {crash-in-order 10} with it. Every order again finishes or is undone. Unlike at stage 1, others can see it half done meanwhile.

/stages/all?compare=large-machine
What if we had just bought a larger machine? Here both shops run without quotas, and write each order separately.
The single process wins: stage 10 sells {loss large-machine} times as much.
Stage 10 sells {same large-machine} times as much, but the turns disagree.
Stage 10 sells {gain large-machine} times as much.

That is the price of remote calls, replicas and a commit protocol. Stage 10 normally wins much or all of it back by writing many orders at once. But a monolith could batch too.

A lone order is slower at stage 10, so scale up first. Distribute to survive a failure, to release separately, or to outgrow the largest machine.

/stages/all
Here is the whole way, with a row for each pressure. Strong blue is the step that cures it, and strong orange a step that breaks something. The last two rows are the price. Take a step when you meet its pressure, and not before.

/grow/end
These are all orders since stage 1, and the failed requests since the load balancer. Did we lose money on the way? Press "Check money and stock". Money and stock add up.
`,
  `# 十五分钟：一家商店的十个阶段

/
今天，一家商店将一边营业，一边经历十种架构。每走一步，我们都要问：换来了什么，代价是什么？
第一位顾客就是在座各位。点击“支付”。每走一步，我们都会回来找这个订单。

/grow/1
这就是整家商店：一个进程，一个数据库。一个订单就是一个本地事务。
模拟访客正在购买。请留意下方的三样东西：已确认的订单、失败的请求，还有你们的订单。

/grow/2
应用和数据库争用一台机器，所以让数据库搬出去。点击“演进到阶段 2”。橙色的柱子就是停业：商店前面没有任何东西能掩盖重启。

/stages/all?compare=own-database
录制时两家商店同时运行，轮流承受负载。这里的机器是一台电脑上的 CPU 配额，所以请看倍数，不要看绝对值。范围是最差的一轮到最好的一轮。下方的命令可以重复测量。

两倍的硬件处理了 {gain own-database} 倍的请求。
两倍的硬件处理了 {same own-database} 倍的请求，但各轮结果并不一致。
应用得到的只是数据库原来占用的 CPU 时间。

/grow/3
现在唯一的进程是瓶颈，它一崩溃，商店就停业。我们启动三个无状态实例。点击“演进到阶段 3”。这是第二次停业。

/stages/all?compare=instances
只要数据库还有余力，三个实例就能处理 {gain instances} 倍的请求。但每个客户端都要知道所有地址，还要判断哪些可用。

/grow/4
寻找可用的实例不该由客户端来做，交给负载均衡。点击“演进到阶段 4”。这是最后一次停业，请记住失败请求的数量。

/stages/all?compare=instance-dies
这一步换来的是可用性，不是速度。这些客户端从不改试其他实例。从崩溃后半秒算起，没有 nginx 时 {instance-dies 3} 的请求失败，有它时是 {instance-dies 4}。许多商店到这里就够了。

/grow/5
所有实例都查询同一个数据库，而且大多是读取。我们加入两个副本。点击“演进到阶段 5”。新进程在旧进程旁边启动，请求只需稍等片刻。

/stages/all?compare=replicas
数据库是瓶颈时，副本带来 {gain replicas} 倍的读取，还能接替故障的主库。但副本有延迟，也不分担写入。

每次对比都使用那一步所针对的负载，所以这些倍数不能相乘。

/grow/6
即使有索引，数据库也要统计一次搜索的全部匹配。我们加入自带索引的搜索服务。点击“演进到阶段 6”。计数没有停。

/stages/all?compare=search
商店处理了 {gain search} 倍的搜索。
商店处理了 {same search} 倍的搜索，收益并不明显。
新增的机器让用于搜索的 CPU 时间翻倍，这是主要原因。数据库的工作少了：在另一次运行中，每次搜索读取 {searches 6} 行，而不是 {searches 5} 行。

/grow/7
所有人都在读同样的几件商品，所以加上缓存。点击“演进到阶段 7”。到目前为止我们只做加法，还没有订单需要搬家。

/stages/all?compare=cache
热门商品的读取达到 {gain cache} 倍。这是缓存最好的情况：它对订单没有帮助。

/stages/all?compare=null-values
不存在的商品永远不在缓存里，所以每个请求都会到达数据库。空值把不存在这件事也缓存起来，处理了 {gain null-values} 倍的请求。

这只对重复的编号有效。对付随机编号，商店另有已知商品的过滤器，这里把它关闭了。

/grow/8
一个主库承担所有写入，一次表结构变更就可能让全店停摆。所以我们带着负载拆库，这是最危险的一步。点击“演进到阶段 8”。

边营业边复制，比对，暂缓请求，对旧库禁写，切换。如果不禁写，迟到的订单就会丢失。请看：你们的订单搬了家，仍然存在。

/stages/all?compare=shared-cluster
刚才这一步是亏的：订单只有原来的 {loss shared-cluster} 倍。
刚才这一步没有收益：订单是原来的 {same shared-cluster} 倍。另一项基准测试测到了明显的下降。
同一台服务器现在要为每个订单提交多个事务。换来的只是每个数据库可以单独变更。

/stages/all?compare=own-clusters
每个数据库有了自己的服务器，拆库才有回报：四倍的数据库硬件，{gain own-clusters} 倍的订单。

/grow/9
三个团队一起发布同一个程序，也一起出故障。我们把它拆成三个应用。点击“演进到阶段 9”。

/stages/all?compare=orders-down
这一步换来的是独立性，不是速度。假设一次糟糕的发布让所有含订单代码的进程崩溃，在阶段 8 这就是整家商店。所以原来 {orders-down 8} 的商品读取失败，现在是 {orders-down 9}。但一个订单需要 {latency 9}，而不是 {latency 8}。

/grow/10
从阶段 8 起，崩溃可能让订单停在半途。现在由协调者记录每个决定。点击“演进到阶段 10”。数据再搬一次家，你们在阶段 1 下的订单也还在。

/stages/all?compare=crash-in-order
同样的崩溃，没有协调者时 {crash-in-order 9} 个订单停在半途，有它时是 {crash-in-order 10} 个。每个订单又能要么完成、要么撤销。但与阶段 1 不同，别人可能看到中间状态。

/stages/all?compare=large-machine
如果当初只是买一台更大的机器呢？这里两家商店都没有配额，并且逐个写入订单。
单进程胜出：阶段 10 的订单只有它的 {loss large-machine} 倍。
阶段 10 的订单是单进程的 {same large-machine} 倍，但各轮结果并不一致。
阶段 10 的订单是单进程的 {gain large-machine} 倍。

这是远程调用、副本和提交协议的代价。阶段 10 平时把许多订单一起写入，能挽回大部分甚至全部损失。但单体同样可以批处理。

单个订单在阶段 10 更慢，所以先纵向扩容。分布式是为了经得住故障、分开发布，或者超越最大的单机。

/stages/all
这是全程，每种压力一行。醒目的蓝色是解决它的那一步，醒目的橙色是带来新问题的那一步。最后两行是代价。遇到某种压力时再走那一步，不要提前。

/grow/end
这是阶段 1 以来的全部订单，以及有了负载均衡之后失败的请求。这一路上有没有丢钱？点击“核对钱和库存”。钱和库存都对得上。
`,
];
