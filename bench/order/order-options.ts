import { InvalidArgumentError, type Command } from 'commander';
import { jsonOption, wholeNumber } from '#cli/options.js';
import { findName } from '#input/names.js';
import { customerCount } from '../limit/order-script.js';
import { wholeDuration } from '../whole-duration.js';

export const caseNames = ['saga', '2pc', 'local', 'reads'] as const;
export type CaseName = (typeof caseNames)[number];

/** Duration and number of the measurements. */
export interface TimeOptions {
  readonly seconds: number;
  readonly warmUp: number;
  readonly rounds: number;
  readonly json?: true;
}

export interface RoundOptions extends TimeOptions {
  readonly clients: readonly number[];
}

export interface OrderBenchOptions extends RoundOptions {
  readonly only: readonly CaseName[];
  readonly profile?: true;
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

export function addOrderOptions(command: Command): Command {
  return addRoundOptions(command)
    .option('--only <list>', `which of ${caseNames.join(', ')}`, readCases, [...caseNames])
    .option('--profile', 'profile the services under the saga with 64 clients instead')
    .addOption(jsonOption());
}

function readClients(text: string): number[] {
  return text.split(',').map((part) => wholeNumber(1, customerCount)(part));
}

function readCases(text: string): CaseName[] {
  return text.split(',').map((part) => {
    const found = findName(part, caseNames);
    if (found === undefined) throw new InvalidArgumentError(`Each must be one of ${caseNames.join(', ')}.`);
    return found;
  });
}
