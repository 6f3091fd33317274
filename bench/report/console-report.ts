import { renderTable } from '#cli/text-table.js';
import { isWithinBound, type ConsoleFigure, type ConsoleResult } from '../console/console-result.js';
import type { Table } from './section.js';

export const consoleHeader = ['web console', 'measured', 'bound', ''];

export function consoleRows({ figures }: Pick<ConsoleResult, 'figures'>): string[][] {
  return figures.map((figure) => [
    figure.name,
    withUnit(figure, figure.value),
    describeBound(figure),
    isWithinBound(figure) ? '' : 'missed',
  ]);
}

export function renderConsoleReport(result: ConsoleResult): string {
  return renderTable(consoleHeader, consoleRows(result));
}

function describeBound(figure: ConsoleFigure): string {
  const { bound } = figure;
  return 'min' in bound
    ? `at least ${withUnit(figure, bound.min)}`
    : `at most ${withUnit(figure, bound.max)}`;
}

function withUnit({ unit }: ConsoleFigure, value: number): string {
  return `${Number(value.toPrecision(3))} ${unit}`.trim();
}

export function consoleTable(result: ConsoleResult): Table {
  return {
    method: `Stage 10 in Chromium at 1280 × 720. Times are medians of ${result.rounds} rounds. Frames and CPU time are those of ${result.seconds} s.`,
    columns: consoleHeader,
    rows: consoleRows(result),
  };
}
