import type { OrderCause } from '#contract/console/order-causes.js';
import { translations } from '../shell/language.js';

type Names = Readonly<Record<string, string | undefined>>;

export const texts = translations(
  {
    heading: 'Every remote call ends in one of three ways',
    onward: {
      '/grow/1': ['Architects', 'From a monolith to microservices'],
      '/orders': ['Developers', 'Follow one order through every service'],
      '/load': ['Load testers', 'Find the balancing strategy that copes best'],
    },
    loading: 'Loading the products …',
    success: 'Success',
    failure: 'Failure',
    timeout: 'Timeout',
    explanations: {
      success: 'The answer is yes: the shop has confirmed the order.',
      failure: 'The answer is no: the shop has rejected the order.',
      timeout: 'No answer in time: the customer cannot tell whether the order was paid.',
    },
    examples: {
      confirmed: 'Order two mugs',
      soldOut: 'Order a sold-out lamp',
      lostResponse: 'Order, and lose the response',
      pause: 'Order while the shop hangs',
      recorded: 'Play a recorded timeout',
    },
    hints: {
      confirmed: 'An order succeeds if the stock and your money are enough for it.',
      soldOut: 'Two mugs and a moon lamp: one missing product stops the whole order.',
      lostResponse: 'The shop does the work, but a response between its services gets lost.',
      pause: 'The processes that keep the stock stop for four seconds.',
      recorded: 'A timeout needs a fault, and only operators may inject faults. Visitors see a recording.',
    },
    waiting: 'Waiting for the response …',
    confirmed: (what: string, total: string) => `Order confirmed: ${what}, for ${total}.`,
    unknown: 'Outcome unknown: paid or not?',
    retrying: 'Outcome unknown: paid or not? The page retries with the same key.',
    found: (isConfirmed: boolean) => `The retry found the order ${isConfirmed ? 'confirmed' : 'rejected'}.`,
    unseen: 'Unseen by the customer:',
    faultIdle: 'The chosen fault never acted.',
    recorded: 'Recorded',
    retry: 'Retry with the same key',
    resolved: (attempts: number) => `${attempts} attempts, one order.`,
    showTransaction: 'Messages',
    protocol: 'Commit protocol',
    standardProtocol: 'default',
    next: 'Next order',
    operatorOnly: 'Only operators may inject faults',
    buy: (total: string) => `Buy for ${total}`,
    buyMany: (number: number) => `${number} orders at once`,
    repeatOpen: 'Retry open order',
    less: (name: string) => `One ${name} less`,
    more: (name: string) => `One ${name} more`,
    soldOut: 'sold out',
    left: (number: number) => `${number} left`,
    outcomes: 'Orders of this page with this outcome',
    check: 'Check money and stock',
    checking: 'Checking …',
    order: (id: string) => `order ${id} ▸`,
  },
  {
    heading: '每一次远程调用都有三种结果',
    onward: {
      '/grow/1': ['架构师', '从单体到微服务'],
      '/orders': ['开发者', '跟踪一个订单经过的每个服务'],
      '/load': ['压测工程师', '找出表现最好的负载均衡策略'],
    },
    loading: '正在加载商品……',
    success: '成功',
    failure: '失败',
    timeout: '超时',
    explanations: {
      success: '得到肯定的答复：商店确认了订单。',
      failure: '得到否定的答复：商店拒绝了订单。',
      timeout: '没有按时得到答复：不知道是否已付款。',
    },
    examples: {
      confirmed: '订购两个马克杯',
      soldOut: '订购已售罄的月亮灯',
      lostResponse: '下单，并丢掉响应',
      pause: '在商店卡住时下单',
      recorded: '播放一次超时的录像',
    },
    hints: {
      confirmed: '库存和余额都足够时，订单就会成功。',
      soldOut: '两个马克杯加一盏月亮灯：只要一件商品缺货，整个订单就不成立。',
      lostResponse: '商店完成了工作，但服务之间的一个响应丢失了。',
      pause: '管理库存的进程会暂停四秒。',
      recorded: '超时需要故障，而只有操作员可以注入故障。访客看到的是录像。',
    },
    waiting: '正在等待响应……',
    confirmed: (what: string, total: string) => `订单已确认：${what}，共 ${total}。`,
    unknown: '结果未知：付款了吗？',
    retrying: '结果未知：付款了吗？页面用同一个幂等键重试。',
    found: (isConfirmed: boolean) => `重试后得知：订单${isConfirmed ? '已确认' : '被拒绝'}。`,
    unseen: '顾客看不到的情况：',
    faultIdle: '所选的故障没有生效。',
    recorded: '录像',
    retry: '用同一个幂等键重试',
    resolved: (attempts: number) => `${attempts} 次尝试，一个订单。`,
    showTransaction: '查看消息',
    protocol: '提交协议',
    standardProtocol: '默认',
    next: '下一个订单',
    operatorOnly: '只有操作员可以注入故障',
    buy: (total: string) => `支付 ${total}`,
    buyMany: (number: number) => `同时下 ${number} 单`,
    repeatOpen: '重试未决订单',
    less: (name: string) => `减少一个${name}`,
    more: (name: string) => `增加一个${name}`,
    soldOut: '已售罄',
    left: (number: number) => `仅剩 ${number} 件`,
    outcomes: '本页中得到此结果的订单数',
    check: '核对钱和库存',
    checking: '正在核对……',
    order: (id: string) => `订单 ${id} ▸`,
  },
);

export const causes = translations<Readonly<Record<OrderCause | '', string>>>(
  {
    '': 'without a fault',
    pause: 'inventory pauses for 4 s',
    delay: 'coordinator is slow for 4 s',
    'lost-response': 'the response gets lost',
    'coordinator-crash': 'coordinator crashes before it responds',
  },
  {
    '': '没有故障',
    pause: '库存服务暂停 4 秒',
    delay: '协调者变慢 4 秒',
    'lost-response': '响应丢失',
    'coordinator-crash': '协调者在响应前崩溃',
  },
);

const names = translations<Names>(
  {},
  {
    'MUG-BLU-1': '蓝色马克杯',
    'LAM-COR-2': '珊瑚色台灯',
    'TEA-IVO-1': '象牙色茶壶',
    'RUC-GRE-3': '绿色背包',
    'RARE-3': '签名版画',
    'SOLD-OUT': '月亮灯',
  },
);

/** `Blue Mug, size 1` without the size: the page shows one product of each kind. */
export function productName({ sku, name }: { readonly sku: string; readonly name: string }): string {
  return (Object.hasOwn(names(), sku) ? names()[sku] : undefined) ?? name.replace(/,.*/, '');
}
