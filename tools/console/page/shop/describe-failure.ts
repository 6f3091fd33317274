import type { ErrorCode } from '#contract/errors/codes.js';
import { translations } from '../shell/language.js';
import { describeProblem } from '../shell/problem-texts.js';
import type { PageOrder } from './orders.js';

interface FailureTexts {
  readonly unreachable: string;
  /** For a code that only an added service, or a client other than this page, can cause. */
  readonly rejected: string;
  readonly byCode: Readonly<Partial<Record<ErrorCode, string>>>;
}

const texts = translations<FailureTexts>(
  {
    unreachable: 'No connection. Nothing was ordered.',
    rejected: 'The shop has rejected the order. Nothing was charged.',
    byCode: {
      'out-of-stock': 'Sold out. No stock was reserved, no money was charged.',
      'insufficient-funds': 'Not enough money in the account. No stock was reserved.',
      'protocol-not-allowed': 'Only the operator may choose this protocol. Nothing was ordered.',
      overloaded: 'The shop was overloaded, and rejected the order at once.',
      'too-many-orders': 'The shop was overloaded, and rejected the order at once.',
      'no-primary': 'No database server accepted writes. Nothing was ordered.',
      'no-synchronous-replica': 'No replica could confirm writes. Nothing was ordered.',
      'injected-failure': 'An injected fault made this instance fail. Nothing was ordered.',
      'participant-unavailable': 'A service did not respond in time, so the order was aborted.',
      'coordinator-restarted': 'The coordinator restarted before its decision, so the order was aborted.',
      'aborted-alone': 'A service lost the coordinator, and aborted its part of the order.',
      cancelled: 'The order was cancelled.',
      'undone-by-repair': 'The order was half done. A repair has returned its money and its stock.',
      'price-changed': 'A price has changed. Nothing was charged.',
      'prepared-transactions-off':
        'This protocol needs prepared transactions, and a database has them disabled.',
      'unknown-sku': 'The shop does not have this product. Nothing was ordered.',
      'unknown-account': 'The shop no longer has your account. Nothing was ordered.',
      unauthenticated: 'The shop did not accept your login. Nothing was ordered.',
      'validation-failed': 'The shop does not accept this basket. Nothing was ordered.',
    },
  },
  {
    unreachable: '无法建立连接。没有下单。',
    rejected: '商店拒绝了订单。没有扣款。',
    byCode: {
      'out-of-stock': '已售罄。没有占用库存，也没有扣款。',
      'insufficient-funds': '账户余额不足。没有占用库存。',
      'protocol-not-allowed': '只有操作员可以选择这个协议。没有下单。',
      overloaded: '商店过载，立即拒绝了订单。',
      'too-many-orders': '商店过载，立即拒绝了订单。',
      'no-primary': '当时没有数据库服务器接受写入。没有下单。',
      'no-synchronous-replica': '当时没有副本可以确认写入。没有下单。',
      'injected-failure': '注入的故障让这个实例出错。没有下单。',
      'participant-unavailable': '有服务没有按时响应，订单已中止。',
      'coordinator-restarted': '协调者在决定之前重启，订单已中止。',
      'aborted-alone': '有服务与协调者失去联系，自行中止了它的部分。',
      cancelled: '订单已取消。',
      'undone-by-repair': '订单只完成了一半，修复已退回钱和库存。',
      'price-changed': '价格已变动。没有扣款。',
      'prepared-transactions-off': '此协议需要预备事务，但有数据库禁用了它。',
      'unknown-sku': '商店没有这件商品。没有下单。',
      'unknown-account': '商店已没有你的账户。没有下单。',
      unauthenticated: '商店没有接受你的登录。没有下单。',
      'validation-failed': '商店不接受这个购物车。没有下单。',
    },
  },
);

/** Says why an order has failed, in the words of a customer. */
export function describeFailure({ problem, last }: Pick<PageOrder, 'problem' | 'last'>): string {
  const t = texts();
  if (problem !== undefined) return describeProblem(problem);
  if (last?.ended === 'unreachable') return t.unreachable;
  return t.byCode[last?.code as ErrorCode] ?? t.rejected;
}
