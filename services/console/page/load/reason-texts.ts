import { translations } from '../shell/language.js';

/** By the kinds of errors of the load tester, and by the codes of rejected orders. */
const reasons = translations<Readonly<Record<string, string>>>(
  {
    expected: 'order rejected, or pending',
    'out-of-stock': 'sold out',
    'insufficient-funds': 'not enough money',
    connect: 'no connection',
    lost: 'connection lost',
    timeout: 'no response in time',
    'not-sent': 'not sent: no free connection',
    unreadable: 'invalid response',
    'status 429': '429, too many requests',
    'status 500': '500, error of the shop',
    'status 502': '502, instance failed',
    'status 503': '503, overloaded or unavailable',
    'status 504': '504, instance too slow',
  },
  {
    expected: '订单被拒绝或未决',
    'out-of-stock': '已售罄',
    'insufficient-funds': '余额不足',
    connect: '无法连接',
    lost: '连接中断',
    timeout: '没有按时响应',
    'not-sent': '未发送：没有空闲连接',
    unreadable: '响应无效',
    'status 429': '429，请求过多',
    'status 500': '500，商店内部错误',
    'status 502': '502，实例故障',
    'status 503': '503，过载或不可用',
    'status 504': '504，实例太慢',
  },
);

/** `12 × no connection` */
export function describeReason([reason, count]: readonly [string, number]): string {
  return `${count.toLocaleString('en-US')} × ${reasons()[reason] ?? reason.replace('status ', 'HTTP ')}`;
}
