import { translations } from '../../shell/language.js';

/** By the kinds of errors of the load tester, and by the codes of rejected orders. */
const reasons = translations<Readonly<Record<string, string>>>(
  {
    'out-of-stock': 'sold out',
    'insufficient-funds': 'not enough money',
    connect: 'no connection',
    lost: 'connection lost',
    timeout: 'no response in time',
    'not-sent': 'not sent: no free connection',
    unreadable: 'invalid response',
    'status 429': 'too many requests (429)',
    'status 500': 'error of the shop (500)',
    'status 502': 'instance failed (502)',
    'status 503': 'overloaded or unavailable (503)',
    'status 504': 'instance too slow (504)',
  },
  {
    'out-of-stock': '已售罄',
    'insufficient-funds': '余额不足',
    connect: '无法连接',
    lost: '连接中断',
    timeout: '没有按时响应',
    'not-sent': '未发送：没有空闲连接',
    unreadable: '响应无效',
    'status 429': '请求过多（429）',
    'status 500': '商店内部错误（500）',
    'status 502': '实例故障（502）',
    'status 503': '过载或不可用（503）',
    'status 504': '实例太慢（504）',
  },
);

/** `12 × no connection` */
export function describeReason([reason, count]: readonly [string, number]): string {
  return `${count.toLocaleString('en-US')} × ${reasons()[reason] ?? reason.replace('status ', 'HTTP ')}`;
}
