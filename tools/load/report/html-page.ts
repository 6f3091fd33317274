import { escapeHtml } from '#rendering/escape-html.js';
import { renderReportPage } from '#rendering/report-page.js';

const style = `
body { max-width: 63rem; }
h1, p { margin-bottom: 0.8rem; } h2 { margin: 2.5rem 0 0.8rem; }
figure { margin: 1.5rem 0; } figcaption { font-weight: 600; }
svg { width: 100%; height: auto; } svg text { font-size: 12px; fill: currentColor; }
.grid { stroke: var(--rule); stroke-width: 1; }
th:not(:first-child), td:not(:first-child) { text-align: right; }
.warning { border-left: 4px solid var(--failure); padding-left: 0.8rem; }
pre.block { margin: 1.5rem 0; padding: 0.8rem 1rem; white-space: pre-wrap; overflow-wrap: anywhere; background: var(--card); border: 1px solid var(--rule); border-radius: 0.5rem; }
.wide { margin: 0.6rem 0 1.8rem; }
.outcome { margin: 1.2rem 0; padding: 1rem 1.2rem 0.4rem; background: var(--card); border: 1px solid var(--rule); border-left: 6px solid var(--muted); border-radius: 0.5rem; }
.outcome.better { border-left-color: var(--success); } .outcome.unknown { border-left-color: var(--timeout); }
.outcome ul { margin: 0 0 0.8rem; } .headline { font-size: 1.25rem; font-weight: 700; }
.best { font-weight: 700; } .dim { color: var(--muted); }
`;

export function renderPage(title: string, parts: readonly string[]): string {
  return renderReportPage(title, style, [`<h1>${escapeHtml(title)}</h1>`, ...parts]);
}

export function renderParagraph(text: string, kind: 'plain' | 'warning' | 'dim' = 'plain'): string {
  return kind === 'plain' ? `<p>${escapeHtml(text)}</p>` : `<p class="${kind}">${escapeHtml(text)}</p>`;
}

/** @param isBest marks cells */
export function renderHtmlTable(
  header: readonly string[],
  rows: readonly (readonly string[])[],
  isBest: (row: number, column: number) => boolean = () => false,
): string {
  const lines = rows.map((row, at) => {
    const cells = row.map(
      (cell, column) => `<td${isBest(at, column) ? ' class="best"' : ''}>${escapeHtml(cell)}</td>`,
    );
    return `<tr>${cells.join('')}</tr>`;
  });
  const head = header.map((cell) => `<th>${escapeHtml(cell)}</th>`).join('');
  return [
    '<div class="wide"><table>',
    `<thead><tr>${head}</tr></thead>`,
    '<tbody>',
    ...lines,
    '</tbody></table></div>',
  ].join('\n');
}
