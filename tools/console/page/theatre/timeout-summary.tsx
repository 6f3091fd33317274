import type { JSX } from 'preact';
import type { Timeout } from '#protocols/trace/customer.js';
import { describeTimeout } from '#protocols/trace/diagram/describe-timeout.js';
import { OutcomeMark } from '../parts/outcome-mark.js';
import { duration, language } from '../shell/language.js';

const findings = {
  success: '再次询问后得知：已确认。',
  failure: '再次询问后得知：已拒绝。',
  timeout: '再次询问仍无结果。',
};

/** Returns a sentence about the customer and a sentence about the shop, in the language of the page. */
export function tellTimeout(timeout: Timeout): [customer: string, shop: string] {
  if (language.value === 'en') return describeTimeout(timeout, duration);
  const { waitedMs, found, shop } = timeout;
  const knew = `顾客等了 ${duration(waitedMs)}，仍无法知道订单是否成功。`;
  if (shop === undefined) return [knew, '商店还没有处理完这个订单。'];
  const [verb, after] = [shop.outcome === 'success' ? '完成' : '拒绝', duration(shop.afterMs)];
  const did =
    shop.afterMs < waitedMs ? `早在 ${after} 时就已${verb}订单` : `继续处理，在 ${after} 时${verb}了订单`;
  return [knew, `商店${did}。${found === undefined ? '顾客还没有再次询问。' : findings[found]}`];
}

/** The two truths of a timeout: what the customer knew, and what the shop did. */
export function TimeoutSummary({ timeout }: { readonly timeout: Timeout }): JSX.Element {
  const [customer, shop] = tellTimeout(timeout);
  return (
    <div class="truths">
      <p>
        <OutcomeMark outcome="timeout" /> {customer}
      </p>
      <p>
        <OutcomeMark outcome={timeout.shop?.outcome ?? 'timeout'} /> {shop}
      </p>
    </div>
  );
}
