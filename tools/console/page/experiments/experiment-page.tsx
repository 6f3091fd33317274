import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import type { ExperimentReport } from '#contract/console/experiment.js';
import type { ExperimentCheck, ShippedExperiment } from '#contract/console/experiment-runs.js';
import { maskedValue } from '#input/masked-value.js';
import { runOf, summaries } from '../runs/run-store.js';
import { language } from '../shell/language.js';
import { Link } from '../shell/link.js';
import { isActive, run as liveRun } from '../shell/live.js';
import { Controls } from './controls.js';
import { CaseDiagrams } from './customer-case.js';
import { Editor } from './editor.js';
import { eventsOf, isRunOf } from './experiment-run.js';
import { Phrase } from './phrase.js';
import { Progress } from './progress.js';
import { Plots, Result } from './result.js';
import { texts, textsOf } from './texts.js';

/** One experiment: its steps or its file, beside its latest run. The browser keeps the changes of the text. */
export function ExperimentPage({ experiment }: { readonly experiment: ShippedExperiment }): JSX.Element {
  const t = texts();
  const { name } = experiment;
  const storageKey = `tristate-experiment-${name}`;
  const draft = useSignal(localStorage.getItem(storageKey) ?? experiment.text);
  const checked = useSignal<{ readonly text: string; readonly check: ExperimentCheck } | undefined>(
    undefined,
  );
  const wantsFile = useSignal(false);
  const edit = (text: string): void => {
    draft.value = text;
    wantsFile.value = true;
    if (text === experiment.text) localStorage.removeItem(storageKey);
    else localStorage.setItem(storageKey, text);
  };
  const run = runOf([liveRun.value, ...summaries.value].find((one) => isRunOf(name, one))?.id);
  const active = run !== undefined && isActive(run) ? run : undefined;
  // While the run is in progress, the editor shows what it does.
  const text = active === undefined ? draft.value : String(active.parameters['text']);
  const check = checked.value?.text === text && active === undefined ? checked.value.check : undefined;
  const [{ report } = { report: undefined }] = run === undefined ? [] : eventsOf(run, 'report');
  // The steps describe the shipped file, so an edited file is always shown as text.
  const isEdited = text !== experiment.text;
  const isFileShown = wantsFile.value || isEdited;
  const { question, about } = textsOf(experiment);
  return (
    <div class="experiment">
      <header>
        <h1>{question}</h1>
        <Link to="/experiments">◂ {t.all}</Link>
        <p class="muted">{about}</p>
      </header>
      <Controls
        file={{ name, text }}
        active={active}
        onCheck={(result) => (checked.value = { text, check: result })}
        reset={isEdited ? () => edit(experiment.text) : undefined}
      />
      <section class="experiment-file">
        {!isEdited && (
          <button type="button" class="view" onClick={() => (wantsFile.value = !isFileShown)}>
            {isFileShown ? t.showSteps : t.showFile}
          </button>
        )}
        <Editor
          text={text}
          edit={active === undefined ? edit : undefined}
          check={check}
          isHidden={!isFileShown}
        />
        {!isFileShown && <Steps steps={experiment.steps} />}
      </section>
      <section class="experiment-result">
        {run === undefined && <p class="muted empty">{t.noRun}</p>}
        {run !== undefined && report !== undefined && (
          <>
            {!isTextOfRun(text, String(run.parameters['text'])) && <p class="muted">{t.outdated}</p>}
            {report.question !== experiment.question && <Question report={report} />}
            <Result run={run} report={report} />
          </>
        )}
        {run !== undefined && <Progress run={run} />}
      </section>
      {report !== undefined && <CaseDiagrams report={report} />}
      {report !== undefined && <Plots key={run?.id} report={report} />}
    </div>
  );
}

function Question({ report: { question, zh } }: { readonly report: ExperimentReport }): JSX.Element {
  return (
    <h2>
      <Phrase text={question} zh={zh?.question} />
    </h2>
  );
}

function Steps({ steps }: Pick<ShippedExperiment, 'steps'>): JSX.Element {
  return (
    <dl translate={false}>
      {steps.map(({ title, lines }) => (
        <div key={title.en}>
          <dt>{title[language.value]}</dt>
          {lines.map((line) => (
            <dd key={line.en}>{line[language.value]}</dd>
          ))}
        </div>
      ))}
    </dl>
  );
}

/** The text of a run lacks the values of the headers. */
function isTextOfRun(text: string, ofRun: string): boolean {
  const parts = ofRun.split(`'${maskedValue}'`).map((part) => part.replace(/[^\w\s]/g, '\\$&'));
  return new RegExp(`^${parts.join('.*')}$`).test(text);
}
