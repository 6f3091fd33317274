import { isWithinBound, type ConsoleFigure, type ConsoleResult } from '../console/console-result.js';
import { gridOf, type Table } from './section.js';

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
    ...gridOf(result.figures, {
      'web console': ({ name }) => name,
      measured: (figure) => withUnit(figure, figure.value),
      bound: describeBound,
      '': (figure) => (isWithinBound(figure) ? '' : 'missed'),
    }),
  };
}
