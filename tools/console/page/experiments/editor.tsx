import type { JSX } from 'preact';
import { useRef } from 'preact/hooks';
import type { FileProblem } from '#contract/console/experiment.js';
import type { ExperimentCheck } from '#contract/console/experiment-runs.js';
import { Phrase } from './phrase.js';
import { texts } from './texts.js';
import { OriginalText } from '../parts/original-text.js';

interface EditorProps {
  readonly text: string;
  /** Absent while the text cannot be changed. */
  readonly edit: ((text: string) => void) | undefined;
  readonly check: ExperimentCheck | undefined;
  /** True hides the text, but not the result of the check. */
  readonly isHidden: boolean;
}

/** The text with numbered lines, and the result of its check. */
export function Editor({ text, edit, check, isHidden }: EditorProps): JSX.Element {
  const t = texts();
  const field = useRef<HTMLTextAreaElement>(null);
  const lines = text.split('\n');
  const problems = (check !== undefined && 'error' in check ? check.problems : undefined) ?? [];
  const goTo = ({ line, column }: FileProblem): void => {
    const offset = lines.slice(0, line - 1).reduce((sum, { length }) => sum + length + 1, column - 1);
    field.current?.setSelectionRange(offset, offset);
    field.current?.focus();
    field.current?.previousElementSibling?.children[line - 1]?.scrollIntoView({ block: 'nearest' });
  };
  return (
    <>
      <div role="status">
        {check !== undefined && 'valid' in check && <p>✓ {t.valid(check.trials, check.loadSeconds)}</p>}
        {check !== undefined && 'error' in check && problems.length === 0 && (
          <p>
            ✗ {t.unfinished} <OriginalText text={check.error} />
          </p>
        )}
        {problems.map((problem, index) => (
          <p key={index}>
            <button type="button" onClick={() => goTo(problem)}>
              {t.line(problem.line, problem.column)}
            </button>{' '}
            <Phrase text={problem.message} zh={problem.zh} />
          </p>
        ))}
      </div>
      <div class="editor" hidden={isHidden}>
        {/* An invisible copy wraps as the field does, so each number is beside its line. */}
        <ol aria-hidden="true">
          {lines.map((line, index) => (
            <li key={index} class={problems.some((one) => one.line === index + 1) ? 'wrong' : undefined}>
              <span>{line || ' '}</span>
            </li>
          ))}
        </ol>
        <textarea
          ref={field}
          aria-label={t.file}
          value={text}
          readOnly={edit === undefined}
          spellcheck={false}
          autocapitalize="off"
          onInput={(event) => edit?.(event.currentTarget.value)}
        />
      </div>
    </>
  );
}
