import { describe, expect, test } from '@jest/globals';
import { InvalidArgumentError } from 'commander';

import { newProgram } from './all-commands.js';
import { wholeNumber } from './options.js';

describe('command line', () => {
  test('has the commands of the contract, each with --json and --help', () => {
    const program = newProgram();
    expect(program.commands.map((command) => command.name())).toEqual([
      'up',
      'down',
      'status',
      'console',
      'forward',
      'stages',
      'evolve',
      'release',
      'order',
      'transfer',
      'verify',
      'transaction',
      'database',
      'members',
      'store',
      'process',
      'fault',
      'settings',
      'balance',
      'load',
      'lab',
      'run',
      'evolution',
      'backup',
      'restore',
      'aside',
      'move-to-volumes',
      'doctor',
      'secrets',
    ]);
    const leaves = program.commands.flatMap((command) =>
      command.commands.length > 0 ? command.commands : [command],
    );
    for (const command of leaves) {
      expect(command.options.map(({ long }) => long)).toContain('--json');
      expect(command.helpInformation()).toContain('--help');
    }
  });
});

test('--help begins with three commands', () => {
  let help = '';
  newProgram()
    .configureOutput({ writeOut: (text) => (help += text) })
    .outputHelp();
  expect(help).toMatch(/^Start here:\n( {2}npx tristate .*\n){3}\nUsage/);
});

describe('wholeNumber', () => {
  test('accepts only whole numbers between its bounds', () => {
    const parse = wholeNumber(1, 65535);
    expect(parse('8080')).toBe(8080);
    for (const text of ['0', '65536', '-1', '1.5', '1e3', '0x10', '', ' 1', 'NaN']) {
      expect(() => parse(text)).toThrow(InvalidArgumentError);
    }
  });
});

test.each(['up', 'down'])('%s reports that it needs a shop on this machine', async (name) => {
  const program = newProgram();
  const errors: string[] = [];
  const command = program.commands.find((candidate) => candidate.name() === name);
  command?.configureOutput({ writeErr: (text) => void errors.push(text) });
  const parsing = program.parseAsync([name, '--url', 'http://localhost:8080'], { from: 'user' });
  await expect(parsing).rejects.toMatchObject({ exitCode: 1 });
  expect(errors.join('')).toMatch(/needs a shop on this machine/);
});

test.each([
  [['--kube', 'Shop!', 'verify'], /"Shop!" is not a release/],
  [['--kube', 'shop', 'up'], /`tristate up` cannot use a shop in Kubernetes/],
  [['--kube', 'shop', 'verify', '--url', 'http://localhost'], /--kube already names the shop/],
])('%j is rejected before kubectl runs', async (args, message) => {
  await expect(newProgram().parseAsync(args, { from: 'user' })).rejects.toThrow(message);
});
