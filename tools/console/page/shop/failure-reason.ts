import { classify } from '#contract/errors/outcome.js';
import { translations } from '../shell/language.js';
import { describeProblem } from '../shell/problem-texts.js';
import type { PageOrder } from './orders.js';

interface ReasonTexts {
  /** By the code of the response, or else by its cause. */
  readonly reasons: Readonly<Record<string, string | undefined>>;
  readonly rejected: (code: string) => string;
  readonly noOrder: string;
}

const texts = translations<ReasonTexts>(
  {
    reasons: {
      'out-of-stock': 'Sold out.',
      'insufficient-funds': 'Not enough money in the account.',
      aborted: 'A process stopped responding.',
      overloaded: 'The shop was overloaded.',
      unavailable: 'The database accepted no writes.',
      'not-connected': 'No connection.',
    },
    rejected: (code) => `Rejected: ${code}.`,
    noOrder: ' Nothing was ordered.',
  },
  {
    reasons: {
      'out-of-stock': '已售罄。',
      'insufficient-funds': '账户余额不足。',
      aborted: '有进程停止了响应。',
      overloaded: '商店过载。',
      unavailable: '数据库当时不接受写入。',
      'not-connected': '无法建立连接。',
    },
    rejected: (code) => `已拒绝：${code}。`,
    noOrder: '没有下单。',
  },
);

/** Says why an order has failed. A reason implies nothing about money and stock, which `OrderEffects` shows. */
export function reasonOfFailure({ problem, last, orderId }: PageOrder): string {
  if (problem !== undefined) return describeProblem(problem);
  const { reasons, rejected, noOrder } = texts();
  const { status, code = `HTTP ${status}` } = last ?? {};
  // Only a request that found no connection fails without a status.
  const { cause = '' } = classify({ status, code, loss: 'connect' });
  const reason = (Object.hasOwn(reasons, code) ? reasons[code] : reasons[cause]) ?? rejected(code);
  return orderId === undefined ? reason + noOrder : reason;
}
