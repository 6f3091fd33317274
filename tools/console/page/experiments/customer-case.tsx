import type { JSX } from 'preact';
import type { ExperimentReport } from '#contract/console/experiment.js';
import { drawDiagram } from '#protocols/trace/diagram/diagram.js';
import { wideCharacters } from '#protocols/trace/diagram/wrap.js';
import { actorSigns, caseWords, formatMoment, headingOf } from '#rendering/case-text.js';
import { parameter } from '../shell/address.js';
import { language } from '../shell/language.js';

/** The example with which a report opens: its cause, the customer's story, and the books. */
export function CustomerCase({ report }: { readonly report: ExperimentReport }): JSX.Element | null {
  const { case: told } = report;
  if (told === undefined) return null;
  const lang = language.value;
  const words = caseWords[lang];
  return (
    <section class="customer-case" data-case={told.kind} translate={false}>
      <h3>{headingOf(told, report, lang)}</h3>
      {told.cause !== undefined && <p class="cause">{told.cause[lang]}</p>}
      <ol aria-label={words.story}>
        {told.story.map(({ atMs, actor, text, idempotencyKey, answer }, index) => (
          <li key={index} data-actor={actor}>
            <span>{formatMoment(atMs)}</span>
            <span>
              {actorSigns[actor]} {text[lang]}
              {idempotencyKey !== undefined && (
                <small>
                  {words.key} <code>{idempotencyKey}</code>
                </small>
              )}
              {answer !== undefined && <b>← {answer[lang]}</b>}
            </span>
          </li>
        ))}
      </ol>
      {told.books.length > 0 && <h4>{words.books}</h4>}
      {told.books.map((line, index) => (
        <p key={index}>{line[lang]}</p>
      ))}
    </section>
  );
}

/** The lanes of all services fit into the width of a page. */
const diagramColumns = 140;

/** The messages of the example's orders. They take the whole width, below the file and the result. */
export function CaseDiagrams({ report }: { readonly report: ExperimentReport }): JSX.Element | null {
  const { orders = [] } = report.case ?? {};
  if (orders.length === 0) return null;
  const lang = language.value;
  return (
    <section class="customer-case case-diagrams" translate={false}>
      {orders.map(({ id, caption, events, startUs, moments }) =>
        events.length === 0 ? (
          <p key={id}>{caption[lang]}</p>
        ) : (
          <details key={id} open={parameter('present') === undefined}>
            <summary>{caption[lang]}</summary>
            <pre role="group" aria-label={caption[lang]} tabIndex={0}>
              {drawDiagram(events, { startUs, moments, width: diagramColumns, language: lang })
                .split(wideCharacters)
                .map((part, index) => (index % 2 === 0 ? part : <span key={index}>{part}</span>))}
            </pre>
          </details>
        ),
      )}
    </section>
  );
}
