import { relative } from 'node:path';
import { printJson } from '#cli/options.js';
import { renderTable } from '#cli/text-table.js';
import { saveResult } from './results-folder.js';
import type { Table } from './section.js';

/** Saves the result of a benchmark under `name`, and prints it as its table or as JSON. */
export function saveAndPrint(
  name: string,
  result: unknown,
  { method, columns, rows }: Table,
  asJson = false,
): void {
  const path = relative(process.cwd(), saveResult(name, result));
  if (asJson) printJson(result);
  else process.stdout.write(`\n${method}\n\n${renderTable(columns, rows)}\n\nWritten to ${path}\n`);
}
