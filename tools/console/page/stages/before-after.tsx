import type { JSX } from 'preact';
import { formatFigure, formatRoughly } from '#rendering/figure-text.js';
import { Bars } from '../parts/bars.js';
import { Command } from '../parts/command.js';
import { language } from '../shell/language.js';
import { commandOf, comparedSteps, formatRatio, verdictOf, type ComparedStep } from './compared-steps.js';
import { comparedTexts, describeStep } from './compared-texts.js';
import { textsOf } from './matrix-texts.js';
import { loadRecording, recording } from './recording.js';
import { useLoad } from '../shell/loading.js';

const priceUnits = { processes: 'count', loneMs: 'ms' } as const;

/** Shows the comparisons of the step to `stage`, or of all steps. */
export function StepComparisons({ stage }: { readonly stage?: number }): JSX.Element[] {
  useLoad(loadRecording);
  return comparedSteps(recording.value ?? {})
    .filter(({ sides }) => stage === undefined || sides[1]?.stage === stage)
    .map((step) => <BeforeAfter key={step.name} step={step} />);
}

/** Shows one comparison with all its figures. */
function BeforeAfter({ step }: { readonly step: ComparedStep }): JSX.Element {
  const { name, sides, ratio, row } = step;
  const t = comparedTexts[language.value];
  const [question, before, after, price, condition = ''] = describeStep(step, language.value);
  const bars = sides.map(({ stage, value, failed }, index) => ({
    label: t.side(stage, index === 0 ? before : after) + (failed ? t.failed(failed) : ''),
    value: value ?? 0,
    text: row ? formatRoughly(value, row.unit) : formatFigure(value, 'per-second'),
  }));
  const costs = (['processes', 'loneMs'] as const).flatMap((cost, index) => {
    const values = sides.map((side) => formatFigure(side[cost] ?? null, priceUnits[cost]));
    return sides[0]?.[cost] === undefined ? [] : `${t.costs[index]} ${values.join(' → ')}`;
  });
  return (
    <section class="before-after" data-step={name} data-verdict={ratio && verdictOf(ratio)}>
      <h2>{question}</h2>
      <p>{t.load(condition)}</p>
      <Bars bars={bars} />
      <p class="ratio">
        <b>{ratio ? formatRatio(ratio) : bars[1]?.text}</b>
        <strong>
          {ratio ? t.verdicts(ratio.median < 0.9)[verdictOf(ratio)] : row && textsOf(row).measure}
        </strong>
        {ratio ? t.range(ratio) : t.oneRun}
      </p>
      <p>
        <b>{t.price + price}</b> <small class="muted">{costs.join(' · ')}</small>
      </p>
      <Command text={commandOf(step)} />
    </section>
  );
}
