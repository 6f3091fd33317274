import { newProgram } from '#cli/all-commands.js';
import { readCommands } from '../../support/manual-commands.js';

const program = newProgram();

/** The commands in the `sh` blocks of a tutorial. */
export function commandsOf(tutorial: string): string[] {
  return readCommands(`tutorials/${tutorial}.md`).map(({ line }) => line);
}

export function wordsOf(line) {
  return line
    .replace(/ +#\s.*/, '')
    .match(/'[^']*'|"[^"]*"|\S+/g)
    .map((word) => word.replace(/^(['"])(.*)\1$/, '$2'));
}

/**
 * Parses a line `npx tristate …` as the command line does, without running it, and returns its command.
 *
 * @throws Error if a command, an option or its value is not accepted
 */
export function parseTristate(line) {
  let command = program;
  let words = wordsOf(line).slice(2);
  for (;;) {
    command.exitOverride().configureOutput({ writeErr: () => undefined });
    const { operands, unknown } = command.parseOptions(words);
    const inner = command.commands.find((one) => one.name() === operands[0]);
    if (inner === undefined) {
      const accepted = command.registeredArguments;
      const surplus = accepted.at(-1)?.variadic ? [] : operands.slice(accepted.length);
      const [extra] = [...surplus, ...unknown];
      if (extra !== undefined) throw new Error(`${command.name()} does not accept ${extra}`);
      return command;
    }
    command = inner;
    words = [...operands.slice(1), ...unknown];
  }
}
