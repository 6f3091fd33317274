import type { ConsoleProblemCode } from '#contract/console/problems.js';
import type { ErrorCode } from '#contract/errors/codes.js';
import { translations } from './language.js';

/** Texts for errors that visitors and operators meet. */
type ProblemTexts = Readonly<
  Record<ConsoleProblemCode | 'console-unavailable', string> & Partial<Record<ErrorCode, string>>
>;

const texts = translations<ProblemTexts>(
  {
    'session-required': 'Your session has ended.',
    'operator-required': 'This needs an operator session.',
    'protocol-not-allowed': 'This protocol needs an operator session.',
    'wrong-code': 'The code is wrong, was used before, or has expired.',
    'too-many-codes': 'Too many wrong codes. Wait a minute.',
    'foreign-host': 'The console does not accept this host name.',
    'foreign-origin': 'Another site may not call the console.',
    'validation-failed': 'A value is missing or invalid.',
    'too-large': 'The text is too large. It may have up to 64 KiB.',
    'not-found': 'Not found.',
    'unknown-order': 'The shop has no events of this order. It keeps those of recent orders only.',
    'run-in-progress': 'A lab, load test or experiment runs. Stop it first.',
    'switch-in-progress': 'The stage is changing. Wait until the shop is ready.',
    'unknown-run': 'This run does not exist.',
    'unknown-process': 'The shop has no process of this name.',
    'not-here': 'This is not possible where this shop runs.',
    'shop-unavailable': 'The shop does not respond.',
    'console-unavailable': 'The console does not respond.',
    internal: 'The console failed. Its log has the cause.',
  },
  {
    'session-required': '会话已结束。',
    'operator-required': '此操作需要操作员会话。',
    'protocol-not-allowed': '此协议需要操作员会话。',
    'wrong-code': '登录码错误、已被使用或已过期。',
    'too-many-codes': '错误次数过多，请等待一分钟。',
    'foreign-host': '控制台不接受此主机名。',
    'foreign-origin': '其他网站不能调用控制台。',
    'validation-failed': '缺少某个值，或值无效。',
    'too-large': '文本太大，最多只能有 64 KiB。',
    'not-found': '未找到。',
    'unknown-order': '商店没有此订单的事件，它只保留最近订单的事件。',
    'run-in-progress': '有实验、专题或压测正在运行，请先停止它。',
    'switch-in-progress': '正在切换阶段，请等待商店就绪。',
    'unknown-run': '此次运行不存在。',
    'unknown-process': '商店没有这个名称的进程。',
    'not-here': '此商店的运行环境不支持该操作。',
    'shop-unavailable': '商店没有响应。',
    'console-unavailable': '控制台没有响应。',
    internal: '控制台出错，原因见其日志。',
  },
);

/** Text of an error. A code that this page does not know comes from a console of another version. */
export function describeProblem(code: string): string {
  const known: Readonly<Record<string, string | undefined>> = texts();
  return known[code] ?? texts().internal;
}
