import { translations } from '../shell/language.js';
import { measuredSteps } from './measured-steps.js';

/**
 * The second talk: one shop grows from stage 1 to stage 10 while it sells. Each step has about a minute, in the order
 * pressure, step, gain, price. The notes name buttons in quotation marks, and a test presses them.
 */
export const fifteenMinutes = translations(
  `# One shop grows through ten stages, in 15 minutes

/
Every architect gets this question: how do we get there without closing the shop? Today one shop grows through ten architectures while it sells.
Its first customer is this room. Press "Buy". We will look for this order after every step.

/grow/1
This is the whole shop: one process and one database. An order is one local transaction.
Simulated visitors are buying now. Watch three things at the bottom: the counter of confirmed orders, the failed requests, and your order.
The console counts them as a customer would, outside the shop.
The corner of the picture has two recorded capacities, each with its bottleneck: customers who browse, and a sale, in which all of them order.
They were measured on equal, small machines with good indexes. Later shops have more instances than the picture; the corner says how many.

/grow/2
Pressure: application and database compete for one machine.

Step: the database gets its own. Press "Grow to stage 2". The orange bars are an outage: nothing stands in front of the shop to hide a restart.

Gain: two machines do the work of one. This one computer only pretends to be two.
Browsing: {capacity 2}. Sale: {sale 2}.

Price: every query crosses a network, and there is still only one process.

/grow/3
Pressure: that process limits browsing, and when it dies, the shop is closed.

Step: three instances without state. Press "Grow to stage 3". This is our second outage.

Gain: a crash takes only a third of the requests with it. More instances help until the database is full.
Browsing: {capacity 3}. Sale: {sale 3}.

Price: every client must know all addresses, and which of them work.

/grow/4
Pressure: clients should not have to do that.

Step: a load balancer. Press "Grow to stage 4". This is the last outage. Remember the number of failed requests.

Gain: one address, and behind it we can exchange anything. Every later step depends on that. It takes no work off the database.

Price: one more hop, and all instances still query one database.

/grow/5
Pressure: most queries are reads, and the database is a single point of failure.

Step: two replicas join the running primary. Press "Grow to stage 5". The new processes start beside the old ones, and requests wait for a moment at the switch.

Gain: replicas take the reads, and one takes over if the primary fails.
Browsing: {capacity 5}. Sale: {sale 5}.

Price: replicas lag, so a read can be stale. And they take no order from the primary: it also has to send them its log.

/grow/6
Pressure: lists and searches are most of the work, and even with indexes the database counts all their matches.

Step: a search service with its own index. Press "Grow to stage 6". The counter keeps running.

Gain: a search reads one page of rows, on machines of its own.
Browsing: {capacity 6}.

Price: one more process, and an index that can miss a new product.

/grow/7
Pressure: everyone reads the same few products.

Step: a cache. Press "Grow to stage 7".

Gain: those reads hardly reach the database. That matters in a rush on one product, and does nothing for lists and searches.
Browsing: {capacity 7}.

Price: another copy that can be stale. So far we have only added things. No order has had to move.

/grow/8
Pressure: in a sale, one primary takes every write. And one migration locks accounts, products and orders.

Step: split it, under load. This is the risky one. Press "Grow to stage 8". Copy while selling, compare, hold the requests, block writes to the old database, switch.
Without the write block, a late order lands in the old database and is lost. Look: your order has moved, and is still there.

Gain: each database can be changed alone, and get its own servers.
In one cluster, as in the picture, the sale is {sale shared-cluster}.
With a cluster for each database, which the picture does not show, the sale is {sale 8}.

Price: an order is no longer one transaction, so a crash can leave it half done.

/grow/9
Pressure: three teams release one program, and fail together.

Step: three applications, each with its own data. Press "Grow to stage 9".

Gain: customers can browse while the order service is down.

Price: calls between them can time out, and half-done orders remain. Each order makes remote calls, which cost CPU time.
Sale: {sale 9}.

/grow/10
Pressure: half-done orders stay unfinished.

Step: a coordinator logs each decision. Press "Grow to stage 10". The data moves once more, and half-done orders are settled first.

Gain: every order has one outcome, even after a crash.
The sale is {sale no-batching} without batching, and {sale 10} when one statement carries many orders.
{no sale no-batching}The recorded sale includes batching, so do not credit it to the coordinator.

Price: the most processes to operate.

Look at the failed requests: they are those of the outages before stage 4. And there is your order from stage 1.

${measuredSteps.en}

/grow/end
These are all orders since stage 1, and the failed requests since the load balancer.
One question is left: did we lose money on the way? Press "Check money and stock". Every invariant holds, over all those orders.
`,
  `# 十五分钟：一家商店的十个阶段

/
每位架构师都会被问到：怎样才能不停业就完成改造？今天，一家商店将一边营业，一边经历十种架构。
第一位顾客就是在座各位。点击“支付”。每走一步，我们都会回来找这个订单。

/grow/1
这就是整家商店：一个进程，一个数据库。一个订单就是一个本地事务。
模拟访客正在购买。请留意下方的三样东西：已确认订单的计数、失败的请求，还有你们的订单。
这些数字由控制台站在顾客的角度、在商店之外统计。
图的一角是两种事先录制的容量和各自的瓶颈：顾客浏览时的容量，以及人人下单的促销时的容量。
测量都使用同样大小的小机器和合适的索引。后面的商店实例比图中多，图的一角会注明数量。

/grow/2
压力：应用和数据库争用一台机器。

做法：给数据库单独一台机器。点击“演进到阶段 2”。橙色的柱子就是停业：商店前面没有任何东西能掩盖重启。

收益：两台机器分担一台的工作。这里只有一台电脑，第二台机器只是示意。
浏览：{capacity 2}。促销：{sale 2}。

代价：每次查询都要经过网络，而且仍然只有一个进程。

/grow/3
压力：这个进程限制了浏览容量；它一宕机，商店就停业。

做法：三个无状态实例。点击“演进到阶段 3”。这是第二次停业。

收益：一次崩溃只影响三分之一的请求。增加实例一直有效，直到数据库满载。
浏览：{capacity 3}。促销：{sale 3}。

代价：每个客户端都要知道所有地址，还要判断哪些可用。

/grow/4
压力：这些事不该由客户端来做。

做法：加上负载均衡。点击“演进到阶段 4”。这是最后一次停业，请记住失败请求的数量。

收益：只有一个地址，它后面的一切都可以更换。之后的每一步都依靠这一点。它不会替数据库减负。

代价：多了一跳，而且所有实例仍然查询同一个数据库。

/grow/5
压力：大多数查询是读取，而数据库是单点。

做法：两个副本加入运行中的主库。点击“演进到阶段 5”。新进程在旧进程旁边启动，切换时请求只需稍等片刻。

收益：副本分担读取；主库故障时，由一个副本接替。
浏览：{capacity 5}。促销：{sale 5}。

代价：副本有延迟，可能读到旧数据。副本不能替主库处理订单，主库还要向它们发送日志。

/grow/6
压力：列表和搜索占了大部分工作；即使有索引，数据库也要统计全部匹配的商品。

做法：自带索引的搜索服务。点击“演进到阶段 6”。计数没有停。

收益：一次搜索只读取一页数据，而且在自己的机器上完成。
浏览：{capacity 6}。

代价：多了一个进程，索引还可能漏掉新商品。

/grow/7
压力：所有人都在读同样的几件商品。

做法：加上缓存。点击“演进到阶段 7”。

收益：这些读取几乎不再到达数据库。这在一件商品被疯抢时很重要，但对列表和搜索没有帮助。
浏览：{capacity 7}。

代价：又多了一份可能过期的数据。到目前为止我们只做加法，还没有订单需要搬家。

/grow/8
压力：促销时，一个主库承担所有写入。而且一次迁移就会同时锁住账户、商品和订单。

做法：带着负载拆库，这是最危险的一步。点击“演进到阶段 8”。边营业边复制，比对，暂缓请求，隔离旧库，切换。
如果不隔离，迟到的订单会写进旧库，从此丢失。请看：你们的订单搬了家，仍然存在。

收益：每个数据库可以单独变更，也可以有自己的服务器。
像图中这样共用一个集群，促销是 {sale shared-cluster}。
每个数据库各用一个集群（图中没有画出），促销是 {sale 8}。

代价：订单不再是一个事务，崩溃可能让它停在半途。

/grow/9
压力：三个团队一起发布同一个程序，也一起出故障。

做法：拆成三个应用，各自拥有数据。点击“演进到阶段 9”。

收益：订单服务宕机时，顾客仍能浏览商品。

代价：应用之间的调用可能超时，半完成的订单依然存在。每个订单都要远程调用，而调用消耗 CPU 时间。
促销：{sale 9}。

/grow/10
压力：半完成的订单没有人收尾。

做法：由协调者记录每个决定。点击“演进到阶段 10”。数据再搬一次家，半完成的订单会先被了结。

收益：即使发生崩溃，每个订单也只有一个结果。
不用批处理，促销是 {sale no-batching}；一条语句处理许多订单时是 {sale 10}。
{no sale no-batching}录制的促销容量包含批处理，不要把它归功于协调者。

代价：需要运维的进程最多。

再看看失败的请求：它们来自阶段 4 之前的几次停业。你们在阶段 1 下的订单也还在。

${measuredSteps.zh}

/grow/end
这是阶段 1 以来的全部订单，以及有了负载均衡之后失败的请求。
最后一个问题：这一路上有没有丢钱？点击“核对钱和库存”。从阶段 1 以来的所有订单都算在内，每条不变量都成立。
`,
);
