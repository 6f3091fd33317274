import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from '@jest/globals';
import type { Command } from 'commander';
import { expectGenerated } from '../../tests/run/expect-generated.js';
import { newProgram } from './main.js';
import { repositoryRoot } from '#launcher/repository.js';

const page = join(repositoryRoot, 'docs/reference/commands.md');
const marker = '<!-- The rest is generated from the help texts: UPDATE=1 npm test -- commands-page -->';
/** The table rows omit these options, because the introduction of the page explains them for all commands. */
const commonFlags = new Set(['--state', '--url', '--admin-token-file', '--json', '--events']);

test('docs/reference/commands.md lists every command with its options; UPDATE=1 rewrites it', () => {
  const [introduction] = readFileSync(page, 'utf8').split(marker);
  expectGenerated(page, `${introduction}${marker}\n\n${renderCommands(newProgram())}\n`);
});

function renderCommands(program: Command): string {
  const groups = new Map<string, string[]>();
  const aliases: string[] = [];
  for (const top of program.commands)
    for (const command of withSubcommands(top)) {
      // A command has a summary only if it is an alias of a lab. Aliases are listed separately, and get no table row.
      if (command.summary() !== '') aliases.push(`- \`${nameOf(command)}\` is ${command.summary()}.`);
      else groups.set(top.helpGroup(), [...(groups.get(top.helpGroup()) ?? []), rowOf(command)]);
    }
  const tables = [...groups].map(
    ([title, rows]) =>
      `## ${title.replace(/:$/, '')}\n\n| command | purpose | options |\n|---|---|---|\n${rows.join('\n')}`,
  );
  return [...tables, `## Other names\n\n${aliases.join('\n')}`].join('\n\n');
}

function rowOf(command: Command): string {
  const operands = command.registeredArguments.map((one) =>
    one.required ? one.name().toUpperCase() : `[${one.name().toUpperCase()}]`,
  );
  const options = command.options
    .filter(({ hidden, long }) => !hidden && !commonFlags.has(long))
    .map(({ long }) => `\`${long}\``);
  return `| \`${[nameOf(command), ...operands].join(' ')}\` | ${command.description()} | ${options.join(', ')} |`;
}

/** A command that only groups other commands needs no row. */
function withSubcommands(command: Command): Command[] {
  const isGroup = command.commands.length > 0 && command.options.length === 0;
  return [...(isGroup ? [] : [command]), ...command.commands.flatMap(withSubcommands)];
}

function nameOf(command: Command): string {
  const { parent } = command;
  return parent?.parent ? `${nameOf(parent)} ${command.name()}` : command.name();
}
