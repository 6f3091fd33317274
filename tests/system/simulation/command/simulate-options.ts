import { availableParallelism } from 'node:os';
import { Command, Option } from 'commander';
import { wholeNumber } from '#cli/options.js';
import { acceptAnySpelling } from '#cli/spelling.js';
import { commitProtocols, type CommitProtocolName } from '#protocols/commit/catalogue.js';

export type SimulatedProtocol = CommitProtocolName | 'raft';

export interface SimulateOptions {
  readonly protocols: readonly SimulatedProtocol[];
  readonly transfers: boolean;
  readonly schedules: number;
  readonly seed: number;
  readonly workers: number;
  readonly without: readonly string[];
  readonly json: boolean;
  readonly verbose: boolean;
}

const names: readonly SimulatedProtocol[] = [
  ...(Object.keys(commitProtocols) as CommitProtocolName[]),
  'raft',
];
const maxSchedules = 1_000_000_000;
const maxWorkers = 64;

const examples = `
Examples:
  npm run simulate                                      10,000 schedules
  npm run simulate -- --schedules 1000000               before a change of a protocol lands
  npm run simulate -- --protocol 2pc --seed 2011 --schedules 1 --verbose`;

/** Exits with a message after invalid arguments, or for --help. */
export function parseOptions(args: readonly string[]): SimulateOptions {
  const command = new Command('npm run simulate --')
    .description(
      'Runs the coordinator and the participants of the shop, or a Raft cluster, in virtual time with random faults. ' +
        'Each schedule follows from its seed. The invariants are checked after each change. The exit code is 1 after a violation.',
    )
    .addOption(new Option('--protocol <name>', 'protocol to run').choices(['all', ...names]).default('all'))
    .option(
      '--schedules <count>',
      'number of schedules, divided among the protocols',
      wholeNumber(1, maxSchedules),
      10_000,
    )
    .option(
      '--seed <number>',
      'seed of the first schedule; the others follow it',
      wholeNumber(0, 2 ** 52),
      1987,
    )
    .option(
      '--workers <count>',
      'number of threads',
      wholeNumber(1, maxWorkers),
      Math.min(maxWorkers, availableParallelism()),
    )
    .option('--without <names>', 'omit parts of a schedule, as in the report of a failure; not for raft', '')
    .option('--transfers', 'transfers between accounts instead of orders; not for raft', false)
    .option('--verbose', 'list the failpoints at which no fault has acted', false)
    .option('--json', 'print the result as JSON', false)
    .addHelpText('after', examples)
    .allowExcessArguments(false)
    .showHelpAfterError('(add --help for the options)');
  acceptAnySpelling(command);
  command.parse(args, { from: 'user' });
  const options = command.opts<
    Omit<SimulateOptions, 'protocols' | 'without'> & { protocol: string; without: string }
  >();
  const { protocol, without, ...others } = options;
  if (protocol === 'raft' && without !== '') command.error('--without does not apply to raft');
  if (protocol === 'raft' && others.transfers) command.error('--transfers does not apply to raft');
  const all = names.filter((name) => !others.transfers || name !== 'raft');
  return {
    ...others,
    protocols: protocol === 'all' ? all : names.filter((name) => name === protocol),
    without: without.split(',').filter((name) => name !== ''),
  };
}
