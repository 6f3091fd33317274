/**
 * The steps that both built-in talks share: the table of each stage's capacity, and the table of how each stage copes
 * with load and faults, which is revealed in three parts. The speaker notes also answer likely objections from the
 * audience. fill-notes.ts explains the placeholders in the notes.
 */
export const measuredSteps = {
  en: `/stages/all?rows=capacity
Each line is a measured shop on equal, small machines. Browsing gains where a step relieves the bottleneck of the line above.
The price is machines: {cores 1} core at stage 1, and {cores 10} cores at stage 10.
From stage 6 on, every shop has the same three search instances, and they are full. Unclear means that equal shops differed too much to tell, because the computer's speed varies.

If asked why Redis, and not a fourth search instance: while search is the bottleneck, add the search instance. Redis answers another pressure, which comes in a moment.

/stages/all
A sale is only orders, and replicas, search and cache take no write from the primary.
Splitting the database in one cluster gives {sale shared-cluster}, and a cluster for each database {sale 8}.
{no sale shared-cluster}Stage 8 mixes two causes: the split, and a cluster for each database.
Stage 10 confirms {sale no-batching} without batching, and {sale 10} with it. That last change is batching alone.
{no sale no-batching}Stage 10 mixes batching, gRPC, the coordinator and merged shards. Do not credit its change to distributed transactions.
These orders are sagas; two-phase commit is slower. The experiment what-batching-buys separates all causes of stage 10.

The last line is the control: stage 2 on one machine with {cores large-machine} cores, against {cores 10} at stage 10. It serves {capacity large-machine}, and sells {sale large-machine}.
{no sale large-machine}This recording has no large machine to compare with, so it does not show that distribution beats scaling up.
Scaling up wins while one machine carries the load: it pays for no remote calls, keeps one transaction, and lets every core do any work. Only distribution survives the loss of a machine, separates releases, and grows beyond the largest machine.

If asked whether the monolith would win with the same batching: it may. Batching needs no distribution, but our monolith lacks it, so the fair comparison is stage 10 without batching.

If asked whether replicas halve the sale: no, but they have a price. Log shipping, leases and health checks cost the primary CPU time. Much of that cost is fixed, so it shows on a tenth of a core, and shrinks on a real server.
Stage 4 sells {sale 4}, stage 5 {sale 5}, and stage 6, with the same replicas, {sale 6}.

/stages/all?rows=database-hangs&focus=4
Now the pressures: each column is a stage, and each cell a measured run. Stage 4 withstands the death of an instance, but depends on one database.
If your shop never meets the pressures below that row, do stop there. Strong blue is the step that cures a pressure.

/stages/all?rows=hot-products
Search and cache take work off the database: the cache cuts the statements for a read from {hot-products 6} to {hot-products 7}.
Do customers feel that? In a rush on one product, {rush 6} of the requests fail at stage 6, and {rush 7} at stage 7.
The cache raises the limit, but this rush is close to the new limit: on a slower run, stage 7 fails requests too. So the {rush 8} of stage 8 is no price of the split. At stage 9 it is {rush 9}, and only the two instances of inventory serve products there.
{no rush 7}This recording does not show that customers feel it. The experiment stage-07-rush measures that.

/stages/all?rows=memory
The last steps buy separate failures, and strong orange is what a step breaks: split databases bring half-done orders, and replicas stale reads.
The last rows are the price in time and memory. So take a step when you meet its pressure, and not before.

If asked where the shards go at stage 10: they are merged, because our coordinator supports only one database for orders. That is a limit of this shop, not of the pattern.`,
  zh: `/stages/all?rows=capacity
每一行是一家实测的商店，都使用同样大小的小机器。哪一步缓解了上一行的瓶颈，浏览容量就在哪一步提升。
代价是机器：阶段 1 是 {cores 1} 核，阶段 10 是 {cores 10} 核。
从阶段 6 起，每家商店都是同样的三个搜索实例，而且都已满载。电脑的速度有波动，相同的商店差别太大时，表中就不下结论。

如果有人问为什么加 Redis，而不是第四个搜索实例：只要瓶颈是搜索，就该加搜索实例。Redis 应对的是另一种压力，稍后就会看到。

/stages/all
促销时全是订单，而副本、搜索和缓存都不能替主库分担写入。
在一个集群内分库是 {sale shared-cluster}，每个数据库各用一个集群是 {sale 8}。
{no sale shared-cluster}阶段 8 混合了两个原因：分库，以及每个数据库各用一个集群。
阶段 10 不用批处理是 {sale no-batching}，使用批处理是 {sale 10}。最后这个变化只来自批处理。
{no sale no-batching}阶段 10 混合了批处理、gRPC、协调者和分片合并，不要把它的变化归功于分布式事务。
这些订单使用 Saga；两阶段提交更慢。实验 what-batching-buys 把阶段 10 的各个原因逐一分开。

最后一行是对照：阶段 2 运行在一台 {cores large-machine} 核的机器上，而阶段 10 有 {cores 10} 核。它的浏览容量是 {capacity large-machine}，促销容量是 {sale large-machine}。
{no sale large-machine}这份录制没有大机器作对照，所以不能说明分布式胜过纵向扩容。
只要一台机器扛得住，纵向扩容就更划算：没有远程调用的开销，订单仍是一个事务，也没有闲在别的机器上的核。只有分布式才能经得住机器宕机、分开发布，并超越最大的单机。

如果有人问单体使用同样的批处理会不会胜出：有可能。批处理不需要分布式，但我们的单体没有实现它，所以公平的比较对象是不用批处理的阶段 10。

如果有人问副本是否让促销减半：不会，但副本有代价。发送日志、续租和健康检查都占用主库的 CPU 时间。这些开销大多是固定的，所以在十分之一个核上看得出来，在真正的服务器上占比就小了。
阶段 4 是 {sale 4}，阶段 5 是 {sale 5}，副本相同的阶段 6 是 {sale 6}。

/stages/all?rows=database-hangs&focus=4
再看压力：每一列是一个阶段，每一格是一次实测。阶段 4 经得住一个实例宕机，但仍依赖一个数据库。
如果你的商店永远遇不到这一行以下的压力，那就停在这里。醒目的蓝色是解决某种压力的那一步。

/stages/all?rows=hot-products
搜索和缓存替数据库减负：缓存把每次读取的语句数从 {hot-products 6} 降到 {hot-products 7}。
顾客能感觉到吗？一件商品被疯抢时，阶段 6 有 {rush 6} 的请求失败，阶段 7 是 {rush 7}。
缓存提高了上限，但这次疯抢已接近新的上限：电脑较慢的那几次运行中，阶段 7 也会有请求失败。所以阶段 8 的 {rush 8} 并不是分库的代价。阶段 9 是 {rush 9}，那里只有库存服务的两个实例提供商品。
{no rush 7}这份录制不能说明顾客有感觉；实验 stage-07-rush 测量这一点。

/stages/all?rows=memory
最后几步换来的是故障互不牵连。醒目的橙色是一步带来的新问题：分库带来半完成的订单，副本带来过期读。
最后几行是时间和内存上的代价。所以，遇到某种压力时再走那一步，不要提前。

如果有人问阶段 10 的分片去了哪里：它们被合并了，因为我们的协调者只支持一个订单库。这是本商店的限制，不是这种架构的限制。`,
};
