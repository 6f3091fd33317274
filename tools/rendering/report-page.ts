import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Plot } from './time-series-plots.js';
import { escapeHtml } from './escape-html.js';
import { toSvgText } from './shape.js';

/** The build does not copy style sheets to dist/tools/rendering. */
const styleFolder = join(import.meta.dirname, '../../../tools/rendering');

const baseStyle = `
* { box-sizing: border-box; }
body {
  max-width: 76rem; margin: 0 auto; padding: 2rem 1.5rem; background: var(--paper); color: var(--ink);
  font: 16px/1.5 Inter, system-ui, sans-serif; font-variant-numeric: tabular-nums;
}
h1, h2, h3, p, dl, dd, figure { margin: 0; }
h1 { font-size: 2rem; line-height: 1.2; letter-spacing: -0.02em; overflow-wrap: anywhere; }
h2 { font-size: 1.4rem; letter-spacing: -0.015em; }
a { color: inherit; text-underline-offset: 0.2em; }
code, pre { font: 0.82rem/1.3 'DejaVu Sans Mono', Menlo, Consolas, monospace; }
.muted { color: var(--muted); }
.wide { margin: 1.2rem 0 2.5rem; overflow-x: auto; }
table { width: 100%; border-collapse: collapse; font-size: 0.9rem; }
th, td { padding: 0.35rem 0.8rem 0.35rem 0; border-bottom: 1px solid var(--rule); text-align: left; white-space: nowrap; }
th { color: var(--muted); font-weight: 400; }
.legend { color: var(--muted); font-size: 0.86rem; }
.legend :is(b, span) { margin-right: 0.9rem; white-space: nowrap; }
.legend i { display: inline-block; width: 0.75em; height: 0.75em; margin-right: 0.35em; background: currentColor; }
.legend .success { color: var(--success); }
.legend .failure { color: var(--failure); }
.legend .timeout { color: var(--timeout); }
.legend .lost { color: var(--lost); }
.legend .damaged { color: var(--damaged); }
.legend i.line { height: 2px; vertical-align: middle; color: var(--ink); }
.doubt { padding-left: 0.8rem; border-left: 3px dashed var(--timeout); }
@media print {
  @page { margin: 12mm; }
  :root { --paper: #fff; }
  body { max-width: none; padding: 0; font-size: 9pt; print-color-adjust: exact; }
}
`;

/** A page in the console's colours: without scripts, fonts or requests to the network, and with a style for printing. */
export function renderReportPage(
  title: string,
  style: string,
  parts: readonly string[],
  language: 'en' | 'zh' = 'en',
): string {
  const read = (name: string): string => readFileSync(join(styleFolder, name), 'utf8');
  const darkStyle = `@media screen and (prefers-color-scheme: dark) { ${read('dark-colours.css')} }`;
  return [
    '<!doctype html>',
    `<html lang="${language}" class="report"><head><meta charset="utf-8">`,
    '<meta name="viewport" content="width=device-width, initial-scale=1">',
    `<title>${escapeHtml(title)}</title>`,
    `<style>${[read('colours.css'), darkStyle, read('pictures.css'), baseStyle, style].join('\n')}</style></head><body>`,
    ...parts,
    '</body></html>',
    '',
  ].join('\n');
}

export function renderPlot({ title, legend, picture }: Plot): string {
  const entries = legend.map(
    ([className, name]) => `<span><i class="${className}"></i>${escapeHtml(name)}</span>`,
  );
  return `<figure><p class="legend"><b>${escapeHtml(title)}</b> ${entries.join(' ')}</p>${toSvgText(picture)}</figure>`;
}
