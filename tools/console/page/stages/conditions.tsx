import type { JSX } from 'preact';
import { toggleConditions } from '../present/projector.js';
import { parameter } from '../shell/address.js';
import { language } from '../shell/language.js';
import { commandOf, formatRatio, type ComparedStep } from './compared-steps.js';
import { comparedTexts, describeStep } from './compared-texts.js';

/** The ranges, conditions and commands behind the figures of a slide. The key C shows them. */
export function Conditions({ steps }: { readonly steps: readonly ComparedStep[] }): JSX.Element {
  const t = comparedTexts[language.value];
  const isOpen = parameter('conditions') !== undefined;
  return (
    <>
      <button type="button" class="quiet conditions-key" aria-expanded={isOpen} onClick={toggleConditions}>
        <kbd>C</kbd> {t.conditions}
      </button>
      {isOpen && (
        <div class="conditions-panel">
          {steps.map((step) => (
            <Measurement key={step.name} step={step} />
          ))}
          <p class="muted">{t.method}</p>
        </div>
      )}
    </>
  );
}

function Measurement({ step }: { readonly step: ComparedStep }): JSX.Element {
  const t = comparedTexts[language.value];
  const [question, , , , condition = ''] = describeStep(step, language.value);
  return (
    <section>
      <h2>{question}</h2>
      <p>{t.load(condition).replace('\n', ' · ')}</p>
      <p>
        {step.ratio && <b>{formatRatio(step.ratio)} </b>}
        {(step.ratio ? t.range(step.ratio) : t.oneRun).replace('\n', ' · ')}
      </p>
      <code>{commandOf(step)}</code>
    </section>
  );
}
