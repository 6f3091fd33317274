import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { Command } from 'commander';
import { newProgram } from './main.js';
import { repositoryRoot } from '#launcher/repository.js';

const page = join(repositoryRoot, 'docs/commands.md');
const helpWidth = 110;

test('docs/commands.md has the help text of every command; UPDATE=1 rewrites it', () => {
  const rendered = renderPage(newProgram());
  if (process.env['UPDATE'] === '1') writeFileSync(page, rendered);
  expect(readFileSync(page, 'utf8')).toBe(rendered);
});

function renderPage(program: Command): string {
  const commands = program.commands.flatMap(withSubcommands);
  return [
    '# Commands',
    '',
    '<!-- Generated from the help texts: UPDATE=1 npm test -- commands-page -->',
    '',
    'Run each command as `npx tristate COMMAND`. `--help` prints the text below, and `--json` prints the result as JSON.',
    '`npx tristate --kube NAMESPACE/RELEASE COMMAND` uses a shop in [Kubernetes](kubernetes.md), for each command with `--url`.',
    '',
    '| command | purpose |',
    '|---|---|',
    ...commands.map(rowOf),
    ...commands
      .filter((command) => !isAlias(command))
      .flatMap((command) => ['', `## ${nameOf(command)}`, '', '```text', helpOf(command), '```']),
    '',
  ].join('\n');
}

function rowOf(command: Command): string {
  if (isAlias(command)) return `| ${nameOf(command)} | ${command.summary()} |`;
  return `| [${nameOf(command)}](#${anchorOf(command)}) | ${purposeOf(command)} |`;
}

/** Only the second name of a lab has a summary. */
function isAlias(command: Command): boolean {
  return command.summary() !== '';
}

/** A command that only groups others needs no section. */
function withSubcommands(command: Command): Command[] {
  const isGroup = command.commands.length > 0 && command.options.length === 0;
  return [...(isGroup ? [] : [command]), ...command.commands.flatMap(withSubcommands)];
}

function nameOf(command: Command): string {
  const { parent } = command;
  return parent?.parent ? `${nameOf(parent)} ${command.name()}` : command.name();
}

function anchorOf(command: Command): string {
  return nameOf(command).replaceAll(' ', '-');
}

function purposeOf(command: Command): string {
  return command.description().replaceAll('|', '\\|');
}

/** Output of `--help` on a wide terminal without colours. */
function helpOf(command: Command): string {
  let text = '';
  command.configureOutput({
    writeOut: (part) => (text += part),
    getOutHelpWidth: () => helpWidth,
    getOutHasColors: () => false,
  });
  command.outputHelp();
  return text.trim();
}
