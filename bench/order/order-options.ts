import type { Command } from 'commander';
import { wholeNumber } from '#cli/options.js';
import { customerCount } from '../limit/order-script.js';
import { wholeDuration } from '../whole-duration.js';

export const caseNames = ['saga', '2pc', 'local'] as const;
export type CaseName = (typeof caseNames)[number];

/** Duration and number of the measurements. */
export interface TimeOptions {
  readonly seconds: number;
  readonly warmUp: number;
  readonly rounds: number;
}

export interface RoundOptions extends TimeOptions {
  readonly clients: readonly number[];
}

export interface OrderBenchOptions extends RoundOptions {
  readonly only: readonly CaseName[];
}

const maxRoundSeconds = 60;
const maxRounds = 20;

export function addTimeOptions(command: Command): Command {
  return command
    .option('--seconds <number>', 'length of a measurement in seconds', wholeDuration(1, maxRoundSeconds), 5)
    .option(
      '--warm-up <seconds>',
      'load before the first measurement of a case',
      wholeDuration(1, maxRoundSeconds),
      20,
    )
    .option('--rounds <number>', 'rounds, of which the medians count', wholeNumber(1, maxRounds), 3);
}

export function addRoundOptions(command: Command): Command {
  return addTimeOptions(command).option(
    '--clients <list>',
    'numbers of customers that order side by side',
    readClients,
    [1, 16, 64],
  );
}

function readClients(text: string): number[] {
  return text.split(',').map((part) => wholeNumber(1, customerCount)(part));
}
