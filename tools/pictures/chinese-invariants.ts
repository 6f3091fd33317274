/** By the name that the services give an invariant. */
const rules: Readonly<Record<string, string | undefined>> = {
  'balances and confirmed orders add up to the opening balances': '余额加上已确认的订单等于期初余额',
  'every CONFIRMED order has exactly one debit of its total, and every debit such an order':
    '每个 CONFIRMED 订单恰好扣款一次，金额等于其总价，每次扣款都有这样的订单',
  'every CONFIRMED order took exactly its items, and everything taken has such an order':
    '每个 CONFIRMED 订单恰好取走其商品，取走的商品都有这样的订单',
  'balances and entries add up to the opening balances': '余额加上扣款记录等于期初余额',
  'what is held of each account is what its holds say': '每个账户的冻结金额等于其冻结记录之和',
  'the balance of each account is what its entries and transfers say': '每个账户的余额与其扣款记录和转账相符',
  'the total of every CONFIRMED order is the sum of its items': '每个 CONFIRMED 订单的总价等于其商品金额之和',
  'no hold is left undecided for more than 10 s': '没有冻结超过 10 秒未决',
  'no transaction is left prepared for more than 5 s': '没有事务停留在已准备状态超过 5 秒',
  'available, reserved and sold add up to the initial stock': '可售、预留和已售之和等于初始库存',
  'what is sold is what the movements say': '已售数量等于出入库记录之和',
  'what is reserved is what the reservations say': '预留数量等于预留记录之和',
  'no reservation is left undecided for more than 10 s': '没有预留超过 10 秒未决',
  'no order is PENDING for more than 30 s': '没有订单停留在 PENDING 超过 30 秒',
  'every CONFIRMED transfer moved exactly its amount, and all money moved has such a transfer':
    '每笔 CONFIRMED 转账恰好转移其金额，转移的资金都有这样的转账',
  'no transfer is PENDING for more than 30 s': '没有转账停留在 PENDING 超过 30 秒',
};

/** An invariant of one service begins with its name: `order: no order is PENDING for more than 30 s`. */
export function inChinese(invariant: string): string {
  const [, service = '', rule = ''] = /^(\w+: )?(.*)$/.exec(invariant) ?? [];
  return service + (rules[rule] ?? rule);
}
