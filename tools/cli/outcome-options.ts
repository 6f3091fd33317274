import { Option, type Command } from 'commander';
import { faultForm, type WrittenFault } from '#labs/shared/traced-order/fault-syntax.js';
import { commitProtocols } from '#protocols/commit/catalogue.js';
import { faultArgument } from './fault-argument.js';
import { duration, type ShopOptions } from './options.js';

/** Options of the commands that begin a transaction. */
export interface OutcomeOptions extends ShopOptions {
  readonly protocol?: string;
  readonly user?: string;
  readonly timeout: number;
  readonly wait?: true;
  readonly fault?: readonly WrittenFault[];
  readonly faultTtl: number;
  readonly explain?: true;
}

export function protocolOption(): Option {
  return new Option('--protocol <name>', 'commit protocol (default: the one of the shop)').choices(
    Object.keys(commitProtocols),
  );
}

export function addOutcomeOptions(command: Command, noun: 'order' | 'transfer'): Command {
  return command
    .option(
      '--timeout <seconds>',
      'duration in seconds for which a request without a response is retried',
      duration(0.1, 600, 's'),
      30,
    )
    .option('--wait', `wait until pending ${noun}s are final`)
    .option('--explain', `draw the events of the ${noun}, and check the invariants`)
    .addOption(
      new Option(
        '--fault <fault>',
        `fault for this ${noun} only, once unless it ends in #NTH+: ${faultForm}; can be repeated`,
      ).argParser(faultArgument),
    )
    .option('--fault-ttl <ms>', 'duration in ms of a fault with #NTH+', duration(1_000, 60_000), 6_000);
}
