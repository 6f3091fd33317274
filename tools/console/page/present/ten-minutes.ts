import { translations } from '../shell/language.js';

/**
 * The talk that every console has: ten minutes, from the first order to a crashed coordinator. The address of each step
 * sets up its screen. The notes name buttons in quotation marks. `press` lets a remote control press them, as a test does.
 */
export const tenMinutes = translations(
  `# The third outcome, in ten minutes

/?press=buy
! heal
Every remote call ends in one of three ways: success, failure or timeout. Two mugs are in the basket.
Press "Buy". The shop confirms the order.

The forward key of a remote control presses each button that these notes name, and then turns the page.

/?basket=MUG-BLU-1*2+SOLD-OUT&press=buy
! heal
Now the basket also has the moon lamp, which is sold out. Press "Buy". The order fails: neither money nor stock has moved.

/?fault=lost-response&retry=manual&press=buy
! heal
This time a response gets lost. Press "Buy". The customer waits, and does not know whether the order was paid.
Press "Retry with the same key". The shop returns the first order, and charges it once.

/stages/all?compare=crash-in-order
The shop has the same problem inside. An order calls three services, and a caller that crashes never learns their outcomes.
Here no customer retries, so {crash-in-order 9} orders stay half done. A coordinator asks again until it knows each outcome, and leaves {crash-in-order 10}.

/topology?traffic=on&select=inventory-1&press=keep-down
! heal
The running shop with simulated visitors: each dot is a call that can time out. inventory-1 is selected. Press "Keep down".
A refused connection is a clear failure, so its requests can safely go to inventory-2.

/?protocol=2pc&fault=coordinator-crash&press=buy
! heal
This order uses two-phase commit, and its coordinator crashes after the decision. Press "Buy".
The customer waits longer, but the shop confirms the order.

/orders/latest?fault=coordinator-crash&step=decision&press=next-event
The messages of this order, at the moment of the decision. The forward key shows what follows.
The decision is on disk, and the coordinator crashes before it sends it. Three branches keep their locks.
The standby takes over after a second, reads the log, and finishes the order.

/labs/cap?press=run
! heal
A primary whose replicas time out must choose: wait, or confirm alone. That is CAP. Press "Run". The replicas are cut off, and the primary is killed.
One mode rejects orders, the other one loses confirmed orders.

/?press=check
! heal
Press "Check money and stock". After all these faults, every invariant holds.

If asked how, after the lab lost confirmed orders: all databases share one log, so each lost order vanished whole, with its payment and its stock. The invariants compare the shop's own records; only the customer's receipt shows the loss.
`,
  `# 十分钟讲清第三种结果

/?press=buy
! heal
每一次远程调用都有三种结果：成功、失败、超时。购物车里有两个马克杯。点击“支付”，商店确认订单。

遥控器的前进键会先按下讲稿提到的按钮，再按一次才翻页。

/?basket=MUG-BLU-1*2+SOLD-OUT&press=buy
! heal
现在购物车里还有已售罄的月亮灯。点击“支付”。订单失败：钱和库存都没有变动。

/?fault=lost-response&retry=manual&press=buy
! heal
这一次有一个响应会丢失。点击“支付”。顾客在等待，无法知道是否已经付款。
点击“用同一个幂等键重试”。商店返回第一次的订单，只扣一次款。

/stages/all?compare=crash-in-order
商店内部也有同样的问题。一个订单要调用三个服务，调用方一旦崩溃，就无从得知结果。
这里没有顾客重试，所以 {crash-in-order 9} 个订单停在半途。协调者会反复询问，直到得知每个结果，最后剩下 {crash-in-order 10} 个。

/topology?traffic=on&select=inventory-1&press=keep-down
! heal
运行中的商店和模拟访客：每个点是一次可能超时的调用。inventory-1 已被选中。点击“保持停止”。连接被拒绝是明确的失败，所以请求可以放心地转向 inventory-2。

/?protocol=2pc&fault=coordinator-crash&press=buy
! heal
这个订单使用两阶段提交，它的协调者会在决定后崩溃。点击“支付”。顾客等得更久，但商店确认了订单。

/orders/latest?fault=coordinator-crash&step=decision&press=next-event
这是该订单的消息，停在做出决定的那一刻，按前进键继续。决定已写入磁盘，协调者在发送之前崩溃。三个分支仍持有锁。
备用协调者一秒后接管，读取日志，完成订单。

/labs/cap?press=run
! heal
副本超时的时候，主库必须选择：等待，还是独自确认。这就是 CAP。点击“运行”。副本被隔离，主库被强制终止。
一种模式拒绝订单，另一种模式丢失已确认的订单。

/?press=check
! heal
点击“核对钱和库存”。经历所有这些故障之后，每条不变量都成立。

如果有人问，刚才丢了已确认的订单，为什么还成立：所有数据库共用一份日志，丢失的订单连同扣款和库存一起整个消失。不变量只核对商店自己的账目，只有顾客手里的回执能证明丢失。
`,
);
