import { relative } from 'node:path';
import { newProgress, type Progress } from '#bootstrap/shared/progress.mjs';
import { printJson } from '#cli/options.js';
import { renderTable } from '#rendering/text-table.js';
import { saveResult } from './report/results-folder.js';
import type { Report, Table } from './report/section.js';

/**
 * Returns the handler of a benchmark's CLI command. The handler runs `measure`, saves the result, and prints it as text
 * or as JSON.
 * @param name the name of the result file in bench/results/new
 */
export function benchAction<Options, Result>(
  name: string,
  measure: (options: Options, progress: Progress) => Promise<Result>,
  report: (result: Result) => Table | Report,
): (options: Options & { readonly json?: true }) => Promise<void> {
  return async (options) => {
    const result = await measure(options, newProgress({ stream: process.stderr }));
    const saved = `Written to ${relative(process.cwd(), saveResult(name, result))}`;
    if (options.json) printJson(result);
    else process.stdout.write(`\n${renderReport([report(result), saved].flat())}\n`);
  };
}

function renderReport(report: Report): string {
  const paragraphs = report.flatMap((part) =>
    typeof part === 'object' ? [part.method, renderTable(part.columns, part.rows)] : part,
  );
  return paragraphs.filter(Boolean).join('\n\n');
}
