import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from '@jest/globals';
import { Help, type Command } from 'commander';
import { expectGenerated } from '../../tests/support/run/expect-generated.js';
import { newProgram } from './all-commands.js';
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
  for (const top of program.commands)
    for (const command of withSubcommands(top))
      groups.set(top.helpGroup(), [...(groups.get(top.helpGroup()) ?? []), sectionOf(command)]);
  const tables = [...groups].map(
    ([title, sections]) => `## ${title.replace(/:$/, '')}\n\n${sections.join('\n\n')}`,
  );
  return tables.join('\n\n');
}

function sectionOf(command: Command): string {
  const operands = command.registeredArguments.map((one) =>
    one.required ? one.name().toUpperCase() : `[${one.name().toUpperCase()}]`,
  );
  const options = command.options
    .filter(({ hidden, long }) => !hidden && !commonFlags.has(long))
    .map((option) => [`\`${option.flags}\``, new Help().optionDescription(option)])
    .map(
      (cells) =>
        `| ${cells.map((cell) => cell.replaceAll('|', '\\|').replaceAll(/\s+/g, ' ')).join(' | ')} |`,
    );
  const table = options.length === 0 ? '' : `\n\n| option | meaning |\n|---|---|\n${options.join('\n')}`;
  return `### \`${[nameOf(command), ...operands].join(' ')}\`\n\n${command.description()}${table}`;
}

/** A command that only groups other commands needs no section. */
function withSubcommands(command: Command): Command[] {
  const isGroup = command.commands.length > 0 && command.options.length === 0;
  return [...(isGroup ? [] : [command]), ...command.commands.flatMap(withSubcommands)];
}

function nameOf(command: Command): string {
  const { parent } = command;
  return parent?.parent ? `${nameOf(parent)} ${command.name()}` : command.name();
}
