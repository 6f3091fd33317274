import type { JSX } from 'preact';
import type { Ratio } from '#contract/console/comparison.js';
import { formatRoughly } from '#rendering/figure-text.js';
import { Bars, type Bar } from '../parts/bars.js';
import { language } from '../shell/language.js';
import { formatRatio, verdictOf, type ComparedStep } from './compared-steps.js';
import { comparedTexts, describeStep } from './compared-texts.js';
import { Conditions } from './conditions.js';
import { textsOf } from './matrix-texts.js';

const tones = { gain: 'plain', loss: 'strong', same: 'hollow' } as const;

/** Without a ratio, returns the bar of the shop before the step. */
function barOf(ratio: Ratio | undefined): Omit<Bar, 'label'> {
  const median = ratio?.median ?? 1;
  return { value: median, text: formatRatio({ median }), tone: ratio ? tones[verdictOf(ratio)] : 'plain' };
}

/**
 * `/stages/all?compare=cache`: one comparison as a slide. It gives ratios and no rates, because the same shop has
 * another rate in each run, and two slides would then disagree.
 */
export function ComparisonSlide({ step }: { readonly step: ComparedStep }): JSX.Element {
  const { name, sides, ratio, row } = step;
  const t = comparedTexts[language.value];
  const [question, before, after, price] = describeStep(step, language.value);
  const bars = sides.map(({ stage, value, failed }, index): Bar => ({
    label: t.side(stage, index === 0 ? before : after) + (failed ? t.failed(failed) : ''),
    ...(ratio
      ? barOf(index === 0 ? undefined : ratio)
      : { value: value ?? 0, text: formatRoughly(value, row?.unit ?? 'count') }),
  }));
  return (
    <section class="before-after comparison-slide" data-step={name}>
      <h1>{question}</h1>
      <p class="muted">
        {row ? textsOf(row).measure : t.relative(sides[0]!.stage)}
        {ratio && verdictOf(ratio) === 'same' && ` · ${t.verdicts(ratio.median < 0.9).same}`}
      </p>
      <Bars bars={bars} />
      {name === 'large-machine' && <p class="muted">{t.batching}</p>}
      <p>
        <b>{t.price + price}</b>
      </p>
      <Conditions steps={[step]} />
    </section>
  );
}
