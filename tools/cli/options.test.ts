import { Command } from 'commander';
import { expect, it } from '@jest/globals';
import { addShopOptions, allOptions, type ShopOptions } from './options.js';

it.each([
  ['before the subcommand', ['--state', 'mine', 'mode']],
  ['after the subcommand', ['mode', '--state', 'mine']],
])('a subcommand acts on the shop that is named %s', (_, args) => {
  let found: ShopOptions | undefined;
  const program = addShopOptions(new Command('database')).enablePositionalOptions();
  addShopOptions(program.command('mode')).action((_options: unknown, command: Command) => {
    found = allOptions<ShopOptions>(command);
  });
  program.parse(args, { from: 'user' });
  expect(found?.state).toMatch(/mine$/);
});
