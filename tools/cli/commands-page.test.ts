import { join } from 'node:path';
import { test } from '@jest/globals';
import { Help, type Command, type Option } from 'commander';
import { expectGenerated } from '../../tests/run/expect-generated.js';
import { newProgram } from './main.js';
import { repositoryRoot } from '#launcher/repository.js';

const page = join(repositoryRoot, 'docs/reference/commands.md');
const helpWidth = 110;
/** The page explains these once. */
const commonFlags = ['--state', '--url', '--admin-token-file', '--json', '--events'];
const usualFlags = commonFlags.slice(0, 4);

test('docs/reference/commands.md has the help text of every command; UPDATE=1 rewrites it', () => {
  const rendered = renderPage(newProgram());
  expectGenerated(page, rendered);
});

function renderPage(program: Command): string {
  const commands = program.commands.flatMap(withSubcommands);
  const common = commonOptionsOf(commands);
  return [
    '# Commands',
    '',
    '<!-- Generated from the help texts: UPDATE=1 npm test -- commands-page -->',
    '',
    'Run each command as `npx tristate COMMAND`. `--help` prints the text below, together with the common options.',
    'A command has the first four of them, unless its section names others.',
    '`npx tristate --kube NAMESPACE/RELEASE COMMAND` uses a shop in [Kubernetes](../kubernetes.md), for each command with `--url`.',
    '',
    '| common option | meaning |',
    '|---|---|',
    ...common.map((option) => `| \`${option.flags}\` | ${new Help().optionDescription(option)} |`),
    '',
    ...[...new Set(program.commands.map((command) => command.helpGroup()))]
      .map((group) => {
        const members = program.commands.filter((command) => command.helpGroup() === group);
        const links = members.flatMap(withSubcommands).filter((command) => !isAlias(command));
        return `- **${group}** ${links.map(linkOf).join(', ')}`;
      })
      .filter((line) => !line.endsWith('** ')),
    '',
    ...commands.filter(isAlias).map((command) => `- \`${nameOf(command)}\` is ${command.summary()}.`),
    ...commands
      .filter((command) => !isAlias(command))
      .flatMap((command) => ['', `## ${nameOf(command)}`, '', '```text', helpOf(command, common), '```']),
    '',
  ].join('\n');
}

function linkOf(command: Command): string {
  return `[${nameOf(command)}](#${anchorOf(command)})`;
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

/** In the words of `lab cap`, which has all of them. */
function commonOptionsOf(commands: Command[]): Option[] {
  const { options } = commands.find((command) => nameOf(command) === 'lab cap');
  return commonFlags.map((flag) => options.find(({ long }) => long === flag));
}

/** Output of `--help` on a wide terminal without colours. It omits what the page says elsewhere: the common options, the subcommands, and a
 * usage without arguments. */
function helpOf(command: Command, common: Option[]): string {
  const isCommon = ({ flags, description }: Option): boolean =>
    common.some((option) => option.flags === flags && option.description === description);
  const named = command.options.filter(isCommon).map(({ long }) => long);
  command.configureHelp({
    ...command.configureHelp(),
    visibleOptions: ({ options }) => options.filter((option) => !option.hidden && !isCommon(option)),
    visibleCommands: () => [],
  });
  let text = '';
  command.configureOutput({
    writeOut: (part) => (text += part),
    getOutHelpWidth: () => helpWidth,
    getOutHasColors: () => false,
  });
  command.outputHelp();
  const hasArguments = command.registeredArguments.length > 0;
  const own = (hasArguments ? text : text.replace(/^Usage: .*/, ''))
    .replaceAll(/^(Arguments|Options):\n/gm, '')
    .trim();
  const isUsual = named.length === usualFlags.length && usualFlags.every((flag) => named.includes(flag));
  return isUsual ? own : `${own}\n\nCommon options: ${named.join(', ') || 'none'}`;
}
