import { Argument, InvalidArgumentError, Option, type Command } from 'commander';

import { plainName } from '#input/names.js';
import {
  clientStrategies,
  frontDoorStrategies,
  minWeight,
  maxWeight,
  type ClientStrategy,
  type FrontDoorStrategy,
} from '#protocols/balancing/strategy.js';
import { waitForStrategy, type Balancing, type BalancingChange } from '#client/balancing-client.js';
import { findShop } from '../find-shop.js';
import { Failure } from '#client/failure.js';
import { addShopOptions, printJson, type ShopOptions } from '../options.js';

interface SetOptions extends ShopOptions {
  readonly grpc?: ClientStrategy;
  readonly adaptive?: 'on' | 'off';
  readonly eject?: 'on' | 'off';
  readonly weight?: Record<string, number>;
}

/** @returns the command, to which `addCompare` adds a further subcommand */
export function addBalance(program: Command): Command {
  const balance = program
    .command('balance')
    .description('show or change how nginx and the services choose an instance');
  addShopOptions(balance.command('show').description('show the strategies and weights in force')).action(
    async (options: ShopOptions) => {
      const { control } = await findShop(options);
      show(await control.balancing.read(), options.json);
    },
  );
  addShopOptions(
    balance
      .command('set')
      .description('change strategies and weights of the running shop; all others stay as they are')
      .addArgument(new Argument('[strategy]', 'strategy of nginx').choices(frontDoorStrategies))
      .addOption(new Option('--grpc <strategy>', 'strategy between the services').choices(clientStrategies))
      .addOption(new Option('--adaptive <on|off>', 'weights that follow the load').choices(['on', 'off']))
      .addOption(
        new Option(
          '--eject <on|off>',
          'an instance that fails requests leaves the traffic for a while',
        ).choices(['on', 'off']),
      )
      .addOption(
        new Option(
          '--weight <name=weight>',
          'weight of an instance, 100 is a full share; can be repeated',
        ).argParser(addWeight),
      ),
  )
    .addHelpText(
      'after',
      '\nExamples:\n  npx tristate balance set least-conn --grpc ewma\n  npx tristate balance set weighted --weight order-1=300 --weight order-2=100',
    )
    .action(set);
  return balance;
}

async function set(frontDoor: FrontDoorStrategy | undefined, options: SetOptions): Promise<void> {
  const change = changeOf(frontDoor, options);
  if (Object.keys(change).length === 0)
    throw new Failure('Name the change: a strategy, --grpc, --adaptive, --eject or --weight.');
  const { url, control } = await findShop(options);
  const balancing = await control.balancing.change(change);
  const follows = await waitForStrategy(url, balancing.frontDoor);
  show(balancing, options.json);
  if (!follows)
    throw new Failure(
      'nginx does not use the new strategy yet. Its log may have the reason: .tristate/logs/nginx.log.',
    );
}

function changeOf(frontDoor: FrontDoorStrategy | undefined, options: SetOptions): BalancingChange {
  const { grpc, adaptive, eject, weight } = options;
  return {
    ...(frontDoor !== undefined && { frontDoor }),
    ...(grpc !== undefined && { grpc }),
    ...(adaptive !== undefined && { adaptive: adaptive === 'on' }),
    ...(eject !== undefined && { eject: eject === 'on' }),
    ...(weight !== undefined && { weights: weight }),
  };
}

/** Reads one `NAME=WEIGHT`, and adds it to those before. */
export function addWeight(
  text: string,
  before: Readonly<Record<string, number>> | undefined,
): Record<string, number> {
  const [, name = '', digits = ''] = /^([a-z0-9.-]+)=(\d+)$/.exec(plainName(text)) ?? [];
  const weight = Number(digits);
  if (name === '' || weight < minWeight || weight > maxWeight) {
    throw new InvalidArgumentError(
      `Write NAME=WEIGHT, with a whole number from ${minWeight} to ${maxWeight}.`,
    );
  }
  return { ...before, [name]: weight };
}

function show(balancing: Balancing, json: true | undefined): void {
  if (json) return printJson(balancing);
  process.stdout.write(`${describeBalancing(balancing).join('\n')}\n`);
}

export function describeBalancing({ frontDoor, grpc, adaptive, eject, weights }: Balancing): string[] {
  const names = Object.keys(weights).toSorted();
  const width = Math.max(...names.map((name) => `  ${name}`.length), 'between services'.length);
  const isBlind = frontDoor === 'round-robin' && grpc === 'round-robin';
  return [
    `${'nginx'.padEnd(width)}  ${frontDoor}`,
    `${'between services'.padEnd(width)}  ${grpc}`,
    `${'weights'.padEnd(width)}  ${adaptive ? 'follow the load' : 'as they were set'}${isBlind ? '; round-robin ignores them' : ''}`,
    ...names.map((name) => `${`  ${name}`.padEnd(width)}  ${weights[name]}`),
    ...(eject === true ? [`${'outliers'.padEnd(width)}  are ejected`] : []),
  ];
}
