import type { OrderCause } from '#contract/console/order-causes.js';
import { translations } from '../shell/language.js';

type Names = Readonly<Record<string, string | undefined>>;

export const texts = translations(
  {
    heading: 'Every remote call ends in one of three ways',
    toStages: 'How this shop grows in ten stages →',
    loading: 'Loading the products …',
    success: 'Success',
    failure: 'Failure',
    timeout: 'Timeout',
    sending: 'Sent',
    explanations: {
      success: 'The shop has confirmed the order. Both money and stock have moved.',
      failure: 'The shop has rejected the order. Neither money nor stock has moved.',
      timeout: 'No response in time. The customer does not know whether the order was paid.',
    },
    waiting: 'Waiting for the response …',
    confirmed: (what: string, total: string) => `Order confirmed: ${what}. ${total} paid.`,
    rejected: (code: string) => `Rejected: ${code}. Nothing was charged.`,
    unreachable: 'No connection. Nothing was ordered.',
    unknown: 'Outcome unknown: paid or not?',
    retrying: 'Outcome unknown: paid or not? The page retries with the same key.',
    wasUnknown: 'The outcome was unknown. A retry with the same key has found it.',
    retry: 'Retry with the same key',
    key: (start: string) => `key ${start}`,
    resolved: (attempts: number) => `${attempts} attempts, one order.`,
    showTransaction: 'Messages',
    protocol: 'Protocol',
    standardProtocol: 'as configured',
    next: 'Next order',
    operatorOnly: 'Faults need an operator session',
    buy: (total: string) => `Buy for ${total}`,
    buyMany: 'Buy 20',
    less: (name: string) => `One ${name} less`,
    more: (name: string) => `One ${name} more`,
    soldOut: 'sold out',
    left: (number: number) => `${number} left`,
    outcomes: 'Outcomes of this page',
    check: 'Check money and stock',
    checking: 'Checking …',
    invariantsHold: (number: number) => `All ${number} invariants hold: money and stock add up`,
    invariantBroken: (name: string) => `Broken invariant: ${name}`,
  },
  {
    heading: '每一次远程调用都有三种结果',
    toStages: '这家商店如何历经十个阶段 →',
    loading: '正在加载商品……',
    success: '成功',
    failure: '失败',
    timeout: '超时',
    sending: '已发送',
    explanations: {
      success: '商店确认了订单：钱和库存都已变动。',
      failure: '商店拒绝了订单：钱和库存都没有变动。',
      timeout: '没有按时收到响应：顾客不知道是否已经付款。',
    },
    waiting: '正在等待响应……',
    confirmed: (what: string, total: string) => `订单已确认：${what}，已支付 ${total}。`,
    rejected: (code: string) => `已拒绝：${code}。没有扣款。`,
    unreachable: '无法建立连接。没有下单。',
    unknown: '结果未知：付款了吗？',
    retrying: '结果未知：付款了吗？页面用同一个幂等键重试。',
    wasUnknown: '当时结果未知。用同一个幂等键重试后，才得知结果。',
    retry: '用同一个幂等键重试',
    key: (start: string) => `幂等键 ${start}`,
    resolved: (attempts: number) => `${attempts} 次尝试，一个订单。`,
    showTransaction: '查看消息',
    protocol: '协议',
    standardProtocol: '按配置',
    next: '下一个订单',
    operatorOnly: '故障需要操作员会话',
    buy: (total: string) => `支付 ${total}`,
    buyMany: '购买 20 次',
    less: (name: string) => `减少一个${name}`,
    more: (name: string) => `增加一个${name}`,
    soldOut: '已售罄',
    left: (number: number) => `仅剩 ${number} 件`,
    outcomes: '本页的结果',
    check: '核对钱和库存',
    checking: '正在核对……',
    invariantsHold: (number: number) => `全部 ${number} 条不变量成立：钱和库存相符`,
    invariantBroken: (name: string) => `不变量被破坏：${name}`,
  },
);

/** By the code of the problem. */
export const rejections = translations<Names>(
  {
    'out-of-stock': 'Sold out. No stock was reserved, no money was charged.',
    'insufficient-funds': 'Not enough money in the account. No stock was reserved.',
    overloaded: 'The shop is overloaded, and has rejected the order at once.',
    'too-many-orders': 'The shop is overloaded, and has rejected the order at once.',
    'no-primary': 'No database server accepts writes. Nothing was ordered.',
    'no-synchronous-replica': 'No replica can confirm writes. Nothing was ordered.',
  },
  {
    'out-of-stock': '已售罄。没有占用库存，也没有扣款。',
    'insufficient-funds': '账户余额不足。没有占用库存。',
    overloaded: '商店过载，立即拒绝了订单。',
    'too-many-orders': '商店过载，立即拒绝了订单。',
    'no-primary': '没有数据库服务器接受写入。没有下单。',
    'no-synchronous-replica': '没有副本可以确认写入。没有下单。',
  },
);

export const causes = translations<Readonly<Record<OrderCause | '', string>>>(
  {
    '': 'without a fault',
    pause: 'inventory pauses for 4 s',
    delay: 'coordinator is slow for 4 s',
    'lost-response': 'the response gets lost',
    'coordinator-crash': 'coordinator crashes after its decision',
  },
  {
    '': '没有故障',
    pause: '库存服务暂停 4 秒',
    delay: '协调者变慢 4 秒',
    'lost-response': '响应丢失',
    'coordinator-crash': '协调者在决定后崩溃',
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
  return names()[sku] ?? name.replace(/,.*/, '');
}
