/**
 * The second talk, in English and Chinese: one shop grows from stage 1 to stage 10 while it sells. Each step has one
 * slide, whose texts are in stages/grow/slides.ts. The notes name buttons in quotation marks, and a test presses them.
 * `fillFigures` explains the placeholders.
 */
export const fifteenMinutes: [en: string, zh: string] = [
  `# From a monolith to microservices, in 15 minutes

/grow/title
One shop, ten architectures. At each step we see a problem, solve it, and pay a cost. The figures are recorded; the key C shows their conditions.

The forward key of a remote control presses each button that these notes name, and then turns the page.

/?press=buy
This room is a customer. Press "Buy". After every step, we will look for the first order that this console has placed.

/grow/1
This is the whole shop. Visitors are buying now. Watch the bottom: confirmed orders, failed requests, and your order.

/grow/2
Under load, the one machine is saturated. Press "Migrate to stage 2".

The orange bars are an outage: nothing hides a restart yet.

/grow/3
Now the process is the bottleneck. Press "Migrate to stage 3".

That is our second outage. More instances help only while the database has room.

/grow/4
Kill an instance, and its clients are stranded. Press "Migrate to stage 4".

That was the last outage. This step buys availability, not speed. Many shops can stop here.

/grow/5
The bottleneck moves to the database. Press "Migrate to stage 5".

This time, requests only wait. Replicas take no writes, but can replace a failed primary.

/grow/6
Searches saturate both replicas. Press "Migrate to stage 6".

The added machine explains much of this gain.

/grow/7
Everyone wants the same product. Press "Migrate to stage 7".

This is the best case for a cache. It does nothing for orders.

/grow/8
One long migration stops everything. So we split the database under live traffic: the risky step. Press "Migrate to stage 8".

Copy, compare, hold the requests, block the old database, switch. Your order has moved, and is still there.

On one server, throughput now falls, because an order is several transactions.

/grow/9
Three teams release one program, and fail together. Press "Migrate to stage 9".

This buys independence. Every order pays for it with remote calls.

/grow/10
Since stage 8, a crash can leave an order half done. Press "Migrate to stage 10".

Each order now finishes or is undone. The control plane finds dead instances, and three stores keep its state. But our coordinator addresses one database for each service, so the two shards of orders merge. That is a limit of this shop, not of coordinators.

/stages/all?compare=large-machine
Was it worth it for speed? Give both the same two cores.
The monolith wins: without batching, the services reach {loss large-machine} its throughput.
Batching wins much of that back: many orders then share a commit. But a monolith could batch too.

Distribute to survive failures, to release separately, or to outgrow one machine.

/stages/all
Here are all stages. Strong blue marks a fix, strong orange a new problem, and the last two rows are the cost. Take a step when you have its problem, and not before.

/grow/end
Did we lose money on the way? Press "Check money and stock".
`,
  `# 十五分钟：从单体到微服务

/grow/title
一家商店，十种架构。每一步都先看哪里痛，再动手改，最后付出代价。数字来自实测记录，按 C 键可以看到测量条件。

遥控器的前进键会先按下讲稿提到的按钮，再按一次才翻页。

/?press=buy
在座各位就是顾客。点击“支付”。每走一步，我们都会回来找这个控制台下的第一个订单。

/grow/1
这就是整家商店。访客正在购买。请留意下方：已确认的订单、失败的请求，还有你们的订单。

/grow/2
负载一高，唯一的机器就满了。点击“演进到阶段 2”。

橙色的柱子就是停机：现在还没有东西能掩盖重启。

/grow/3
现在进程成了瓶颈。点击“演进到阶段 3”。

这是第二次停机。只有数据库还有余力时，增加实例才有用。

/grow/4
一个实例宕机，它的客户端就无处可去。点击“演进到阶段 4”。

这是最后一次停机。这一步换来的是可用性，不是速度。许多商店到这里就够了。

/grow/5
痛点转移到了数据库。点击“演进到阶段 5”。

这一次请求只需稍等。副本不分担写入，但能接替故障的主库。

/grow/6
搜索占满了两个副本。点击“演进到阶段 6”。

这份收益很大程度上来自新增的机器。

/grow/7
所有人都想要同一件商品。点击“演进到阶段 7”。

这是缓存最好的情况。它对订单没有帮助。

/grow/8
一次漫长的迁移就能让全店停摆。所以我们在线上流量下拆库，这是最危险的一步。点击“演进到阶段 8”。

复制，比对，暂缓请求，对旧库禁写，切换。你们的订单搬了家，仍然存在。

只有一台服务器时吞吐量反而下降，因为一个订单变成了多个事务。

/grow/9
三个团队一起发布同一个程序，也一起出故障。点击“演进到阶段 9”。

这一步换来的是独立性。每个订单都要为此付出远程调用。

/grow/10
从阶段 8 起，崩溃可能让订单停在半途。点击“演进到阶段 10”。

现在每个订单要么完成，要么撤销。控制平面发现宕机的实例，三个存储节点保存它的状态。但我们的协调者对每个服务只支持一个数据库，所以两个订单分片要合并。这是这家商店的限制，不是协调者本身的限制。

/stages/all?compare=large-machine
论速度，这一切值得吗？给双方同样的两个核。
单体胜出：没有批处理时，微服务的订单吞吐量只有它的 {loss large-machine}。
批处理（多个订单共用一次提交）能挽回大部分损失，但单体同样可以批处理。

分布式是为了经得住故障、分开发布，或者超越单机。

/stages/all
这是全程。醒目的蓝色解决问题，醒目的橙色带来新问题，最后两行是代价。感到痛了再走那一步，不要提前。

/grow/end
这一路上有没有丢钱？点击“核对钱和库存”。
`,
];
