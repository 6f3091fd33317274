import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { OutcomeMark } from '../../parts/outcome-mark.js';
import { useCue } from '../../present/use-cue.js';
import { brokenOf, checkInvariants, type CheckedInvariants } from '../../shell/invariants.js';
import { count, translations } from '../../shell/language.js';
import { sales } from '../../shell/live.js';
import { describeProblem } from '../../shell/problem-texts.js';
import { texts as shopTexts } from '../../shop/texts.js';

const texts = translations(
  {
    heading: 'One shop, ten architectures',
    orders: 'confirmed orders',
    failures: 'failed requests at stage 4 or later',
    question: 'Did we lose money or stock on the way?',
    advice: 'Distribute to survive failures, to release separately, or to outgrow one machine.',
    when: 'Take a step when you feel its pain, and not before.',
  },
  {
    heading: '一家商店，十种架构',
    orders: '已确认的订单',
    failures: '阶段 4 及之后失败的请求',
    question: '这一路上有没有丢钱或丢库存？',
    advice: '分布式是为了经得住故障、分开发布，或者超越单机。',
    when: '感到痛了再走那一步，不要提前。',
  },
);

/** `/grow/end`: the result of the whole growth, as the last screen of the talk. */
export function Finale(): JSX.Element {
  const t = texts();
  const found = useSignal<CheckedInvariants | undefined>(undefined);
  const isChecking = useSignal(false);
  const check = async (): Promise<void> => {
    isChecking.value = true;
    found.value = await checkInvariants();
    isChecking.value = false;
  };
  useCue(found.value === undefined && !isChecking.value && (() => void check()));
  const { confirmedOrders = 0, failedBehindBalancer = 0 } = sales.value ?? {};
  return (
    <div class="finale">
      <h1>{t.heading}</h1>
      <p class="finale-figure sold">
        <b data-count="confirmed">{count(confirmedOrders)}</b> {t.orders}
      </p>
      <p class={failedBehindBalancer === 0 ? 'finale-figure' : 'finale-figure has-failures'}>
        <b data-count="failed">{count(failedBehindBalancer)}</b> {t.failures}
      </p>
      <p class="finale-verdict" aria-live="polite">
        {found.value === undefined ? t.question : <Verdict found={found.value} />}
      </p>
      <button type="button" class="primary" disabled={isChecking.value} onClick={() => void check()}>
        {shopTexts().check}
      </button>
      <p class="finale-advice">
        {t.advice} <b>{t.when}</b>
      </p>
    </div>
  );
}

function Verdict({ found }: { readonly found: CheckedInvariants }): JSX.Element {
  const t = shopTexts();
  if (typeof found === 'string') return <>{describeProblem(found)}</>;
  const [broken] = brokenOf(found);
  return (
    <>
      <OutcomeMark outcome={broken === undefined ? 'success' : 'failure'} />{' '}
      {broken === undefined ? t.invariantsHold(found.length) : t.invariantBroken(broken)}
    </>
  );
}
