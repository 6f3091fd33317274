import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { newProgram } from '#cli/main.js';
import { repositoryRoot } from '#launcher/repository.js';

const program = newProgram();

/** The commands in the `sh` blocks of a tutorial. A here-document belongs to its command. */
export function commandsOf(tutorial) {
  const page = readFileSync(join(repositoryRoot, 'docs/guide/tutorials', `${tutorial}.md`), 'utf8');
  return [...page.matchAll(/^```sh\n(.*?)^```/gms)].flatMap(([, block]) =>
    block.match(/^.*<<'EOF'\n[^]*?^EOF$|^.+$/gm),
  );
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
      const surplus =
        accepted.at(-1)?.variadic && words.includes('--') ? [] : operands.slice(accepted.length);
      const [extra] = [...surplus, ...unknown];
      if (extra !== undefined) throw new Error(`${command.name()} does not accept ${extra}`);
      return command;
    }
    command = inner;
    words = [...operands.slice(1), ...unknown];
  }
}
