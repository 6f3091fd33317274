import type { CaseOrder, CustomerCase } from '#contract/console/customer-case.js';
import type { ExperimentReport } from '#contract/console/experiment.js';
import { drawDiagram } from '#protocols/trace/diagram/diagram.js';
import { wideCharacters } from '#protocols/trace/diagram/wrap.js';
import { actorSigns, caseWords, formatMoment, headingOf, type CaseLanguage } from '#rendering/case-text.js';
import { escapeHtml } from '#rendering/escape-html.js';

const momentColumns = 9;

const draw = ({ events, startUs, moments }: CaseOrder, language: CaseLanguage, width?: number): string =>
  drawDiagram(events, { startUs, moments, language, ...(width !== undefined && { width }) }).trimEnd();

/** A shop's answer or a step's label must not control the terminal. */
const printable = (line: string): string => line.replace(/(?!\n)\p{Cc}/gu, '\ufffd');

/** The paragraphs of a report's case for the terminal, each as its lines. */
export function describeCase(report: ExperimentReport, language: CaseLanguage): string[][] {
  const { case: told } = report;
  if (told === undefined) return [];
  const words = caseWords[language];
  const indent = ' '.repeat(momentColumns + 2);
  const story = told.story.flatMap(({ atMs, actor, text, idempotencyKey, answer }) => [
    `${formatMoment(atMs).padStart(momentColumns)}  ${actorSigns[actor]} ${text[language]}${idempotencyKey === undefined ? '' : `  [${words.key} ${idempotencyKey}]`}`,
    ...(answer === undefined ? [] : [`${indent}← ${answer[language]}`]),
  ]);
  return [
    [headingOf(told, report, language), ...(told.cause ? [told.cause[language]] : []), ...story],
    told.books.length === 0 ? [] : [words.books, ...told.books.map((line) => `  ${line[language]}`)],
    ...told.orders.map((order) => [
      order.caption[language],
      ...(order.events.length === 0 ? [] : [draw(order, language)]),
    ]),
  ].map((lines) => lines.map(printable));
}

export const caseStyle = `
.case { margin-bottom: 1.6rem; }
.case h2 { margin: 1.4rem 0 0.7rem; overflow-wrap: anywhere; }
.case .sides { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(26rem, 100%), 1fr)); gap: 1rem; }
.case .cause { margin-bottom: 0.8rem; font-size: 1.1rem; font-weight: 600; overflow-wrap: anywhere; }
.diagram span { letter-spacing: calc(2ch - 1em); }
.case h3 { margin-bottom: 0.3rem; }
.case > h3 { margin: 1rem 0 -0.6rem; font-size: 0.95rem; }
.case td { white-space: normal; vertical-align: top; overflow-wrap: anywhere; }
.case td:nth-child(-n + 2) { width: 1%; padding-right: 0.5rem; white-space: nowrap; text-align: right; }
.case tr:last-child td { border: 0; }
.case :is(tr.fault, mark) { color: var(--failure); background: none; font-weight: 650; }
.case code { padding: 0.05rem 0.3rem; background: var(--shade); border-radius: 0.3rem; white-space: nowrap; }
.case li { margin: 0.35rem 0; font-size: 0.9rem; overflow-wrap: anywhere; }
.case ul { margin: 0; padding-left: 1.1rem; }
`;

function renderSides({ cause, story, books }: CustomerCase, language: CaseLanguage): string {
  const words = caseWords[language];
  const rows = story.map(({ atMs, actor, text, idempotencyKey, answer }) => {
    const lines = [
      escapeHtml(text[language]),
      ...(idempotencyKey === undefined
        ? []
        : [`<span class="muted">${words.key}</span> <code>${escapeHtml(idempotencyKey)}</code>`]),
      ...(answer === undefined ? [] : [`<b>← ${escapeHtml(answer[language])}</b>`]),
    ];
    return `<tr class="${actor}"><td>${formatMoment(atMs)}</td><td>${actorSigns[actor]}</td><td>${lines.join('<br>')}</td></tr>`;
  });
  const items = books.map((line) => `<li>${escapeHtml(line[language])}</li>`);
  return [
    cause === undefined ? '' : `<p class="cause">${escapeHtml(cause[language])}</p>`,
    `<div class="sides"><div class="card"><h3>${words.story}</h3><table>${rows.join('\n')}</table><p class="legend">${words.clock}</p></div>`,
    items.length === 0 ? '' : `<div class="card"><h3>${words.books}</h3><ul>${items.join('\n')}</ul></div>`,
    '</div>',
  ].join('');
}

/** Marks the Chinese characters of a diagram, so that the style gives each of them two columns. */
export const alignWide = (html: string): string =>
  html.replace(new RegExp(wideCharacters, 'g'), '<span>$&</span>');

function renderOrder(order: CaseOrder, language: CaseLanguage): string {
  const heading = `<h3>${escapeHtml(order.caption[language])}</h3>`;
  if (order.events.length === 0) return `<p class="muted about">${escapeHtml(order.caption[language])}</p>`;
  const [diagram = '', legend = ''] = escapeHtml(draw(order, language, 150)).split('\n\n');
  const marked = alignWide(diagram.replace(/(?:══ )?[↯☠].*/g, '<mark>$&</mark>'));
  return `${heading}<pre class="diagram">${marked}\n\n${legend}</pre>`;
}

/** The case as a section of the HTML report. The story in the other language is folded. */
export function renderCase(report: ExperimentReport, language: CaseLanguage): string {
  const { case: told } = report;
  if (told === undefined) return '';
  const other = language === 'en' ? 'zh' : 'en';
  const heading = (one: CaseLanguage): string => escapeHtml(headingOf(told, report, one));
  return [
    `<section class="case" lang="${language}"><h2>${heading(language)}</h2>`,
    renderSides(told, language),
    ...told.orders.map((order) => renderOrder(order, language)),
    `<details lang="${other}"><summary>${heading(other)}</summary>${renderSides(told, other)}</details></section>`,
  ].join('\n');
}

const keptWords = {
  en: {
    running: 'The shop of the failed trial is still running, without a web console. Look inside:',
    repair: 'Give the branches of a damaged order one outcome:',
    stop: 'Stop it, and delete its data:',
  },
  zh: {
    running: '失败的那次试验的商店仍在运行，但没有网页控制台。查看它的内部：',
    repair: '让受损订单的各分支得到同一个结果：',
    stop: '停止它并删除它的数据：',
  },
} as const;

export function describeKeptShop(
  { keptShop, variants, rounds }: ExperimentReport,
  language: CaseLanguage,
): string[] {
  if (keptShop === undefined) return [];
  const { running, repair, stop } = keptWords[language];
  const where =
    variants.length * rounds > 1 ? `${keptShop.variant}, ${caseWords[language].round(keptShop.round)}: ` : '';
  const list = (heading: string, commands: readonly string[] = []): string[] =>
    commands.length === 0 ? [] : [heading, ...commands.map((command) => `  ${command}`)];
  return [
    ...list(where + running, keptShop.queries),
    ...list(repair, keptShop.repairs),
    ...list(stop, [keptShop.stop]),
  ];
}
