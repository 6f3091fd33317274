import type { RunEvent, RunState } from '#contract/console/runs.js';
import type { InvariantsVerdict } from '#shop-access/observe/invariants.js';
import { describeNeed } from '../runs/run-controls.js';
import { brokenOf } from '../shell/invariants.js';
import { translations } from '../shell/language.js';
import type { AnyLabTexts } from '#labs/shared/texts/lab-texts.js';
import { wordsOf } from '#rendering/code-as-words.js';
import { OriginalText } from '../parts/original-text.js';

const texts = translations(
  {
    holds: (count: number) => `After this run, all ${count} invariants held: money and stock added up.`,
    broken: (names: string) => `Broken invariants: ${names}`,
    unchecked: 'The shop did not respond to the check of money and stock.',
    unfinished: 'The run ended early.',
    stopped: 'The run was stopped, and the shop is restored.',
    crashed: 'The run ended without a result.',
  },
  {
    holds: (count: number) => `此次运行结束时，全部 ${count} 条不变量成立：钱和库存相符。`,
    broken: (names: string) => `不变量被破坏：${names}`,
    unchecked: '商店没有响应钱和库存的核对。',
    unfinished: '运行提前结束。',
    stopped: '运行已停止，商店已恢复。',
    crashed: '运行结束，但没有结果。',
  },
);

/** The conclusions of a run, as sentences. */
export function Verdicts({
  run,
  texts: names,
}: {
  readonly run: RunState;
  readonly texts: AnyLabTexts['verdicts'];
}) {
  const t = texts();
  const verdicts = run.events.filter(({ kind }) => kind === 'verdict');
  return (
    <div class="verdicts" role="status">
      {verdicts.map((verdict, index) => (
        <p key={index} class={verdict['ok'] === true ? 'ok' : 'not-ok'}>
          <Verdict verdict={verdict} texts={names} />
        </p>
      ))}
      {run.state === 'stopped' && <p>{t.stopped}</p>}
      {run.state === 'failed' && verdicts.length === 0 && (
        <p class="not-ok">
          {t.crashed} <OriginalText text={run.error} />
        </p>
      )}
    </div>
  );
}

function Verdict({
  verdict,
  texts: names,
}: {
  readonly verdict: RunEvent;
  readonly texts: AnyLabTexts['verdicts'];
}) {
  const t = texts();
  const own = names[verdict.code];
  if (own !== undefined) return <>{own(verdict)}</>;
  if (verdict.code === 'unavailable') return <>{describeNeed(verdict as unknown as { missing: string[] })}</>;
  if (verdict.code === 'unfinished')
    return (
      <>
        {t.unfinished} <code>{String(verdict['reason'])}</code>
      </>
    );
  if (verdict.code === 'invariants') return <Invariants verdict={verdict as unknown as InvariantsVerdict} />;
  return <>{wordsOf(verdict.code)}</>;
}

function Invariants({ verdict: { laws } }: { readonly verdict: InvariantsVerdict }) {
  const t = texts();
  const broken = brokenOf(laws);
  if (laws.length === 0) return <>{t.unchecked}</>;
  return <>{broken.length === 0 ? t.holds(laws.length) : t.broken(broken.join('; '))}</>;
}
