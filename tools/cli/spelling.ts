import type { Command } from 'commander';
import { findName } from '#input/names.js';

/** Lets every list of choices, in a command and its subcommands, accept any letter case and `_` for `-`. */
export function acceptAnySpelling(command: Command): void {
  for (const input of [...command.options, ...command.registeredArguments]) {
    const { argChoices, parseArg } = input;
    if (argChoices === undefined || parseArg === undefined) continue;
    input.parseArg = (text, previous) => parseArg(findName(text, argChoices) ?? text, previous);
  }
  for (const subcommand of command.commands) acceptAnySpelling(subcommand);
}

/** Writes the names of commands and options as they are defined: `lab Rolling_Restart`, `--warm_up`. Values stay as they are. */
export function respellArguments(command: Command, args: readonly string[]): string[] {
  const [word, ...rest] = args;
  if (word === undefined || word === '--') return [...args];
  if (!word.startsWith('--')) {
    const name = findName(
      word,
      command.commands.map((one) => one.name()),
    );
    const subcommand = command.commands.find((one) => one.name() === name);
    return [name ?? word, ...respellArguments(subcommand ?? command, rest)];
  }
  const [typed = '', ...value] = word.split('=');
  const flag =
    findName(
      typed,
      command.options.flatMap(({ long }) => long ?? []),
    ) ?? typed;
  const isValueNext =
    value.length === 0 && command.options.some(({ long, required }) => long === flag && required);
  return [
    [flag, ...value].join('='),
    ...rest.splice(0, isValueNext ? 1 : 0),
    ...respellArguments(command, rest),
  ];
}
