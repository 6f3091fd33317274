import type { Command } from 'commander';
import { withCleanup } from '#hosts/cleanup.js';
import type { LabEvent } from '#labs/shared/lab.js';
import { loadParams } from '#hosts/load/load-params.js';
import { runLab } from '#labs/shared/run-lab.js';
import { stateArgument } from '#launcher/state/state-folder.js';
import { invariant } from '#protocols/assert.js';
import { describeIssue, labOptions } from '../lab-options.js';
import { documentOf, eventsOption, newEventOutput, newTextOutput } from '../lab-output.js';
import { labs } from '../labs.js';
import { openHost } from '../open-host.js';
import { addShopOptions, printJson, type ShopOptions } from '../options.js';
import { prepareOutputFiles, writeOutputFile } from '../output-files.js';
import { describeLabs, listLabs } from '../reports/lab-list.js';
import type { LabEntry } from '#labs/shared/report/lab-report.js';
import { loadTexts } from '../reports/load-text.js';
import { addEchoServer } from '#labs/io/commands.js';
import { defineLoad } from './load.js';
import { addRmiCommands } from '#labs/rmi/commands.js';
import { addRpcCall } from '#labs/rpc/commands.js';

interface LabOptions extends ShopOptions {
  readonly events?: true;
  readonly list?: true;
  readonly html?: string;
}

export function addLab(program: Command): void {
  const group = addShopOptions(
    program
      .command('lab')
      .description('demonstrate one topic on the running shop, such as CAP or Raft')
      .enablePositionalOptions()
      .option('--list', 'list the labs, with the reason if one cannot run now'),
  ).action(list);
  for (const entry of labs) {
    const command = addRun(group.command(entry.lab.id), entry);
    if (entry.lab.id === 'io') addEchoServer(command);
    if (entry.lab.id === 'rmi') addRmiCommands(command);
    if (entry.lab.id === 'rpc') addRpcCall(command);
  }
  defineLoad(group.command('load')).summary('the same as `load`');
}

async function list(options: ShopOptions): Promise<void> {
  const { can } = await withCleanup((cleanup) => openHost(options, cleanup));
  const load = { lab: { id: 'load', params: loadParams, needs: ['shop'] as const }, texts: loadTexts };
  const listed = listLabs([...labs, load], can, stateArgument(options.state));
  if (options.json) printJson(listed);
  else process.stdout.write(`${describeLabs(listed)}\n`);
}

/** Makes a command the second name of a lab. */
export function addLabAlias(command: Command, id: string): void {
  const entry = labs.find(({ lab }) => lab.id === id);
  invariant(entry !== undefined, `there is a lab ${id}`);
  addRun(command, entry).summary(`the same as \`lab ${id}\``);
}

/** Makes a command run a lab, with an option for each of its parameters. */
function addRun(command: Command, entry: LabEntry): Command {
  const { lab, texts } = entry;
  command.description(texts.summary);
  for (const option of labOptions(lab.params, texts.params)) command.addOption(option);
  addShopOptions(command).addOption(eventsOption());
  if (texts.page !== undefined) command.option('--html <file>', 'file for a report with plots');
  if (texts.list !== undefined)
    command.option('--list', 'describe the choices, and end').on('option:list', () => {
      for (const option of command.options) option.makeOptionMandatory(false);
    });
  if (texts.help !== undefined) command.addHelpText('after', `\n${texts.help}`);
  return command.action((options: LabOptions) => run(command, entry, options));
}

async function run(command: Command, { lab, texts }: LabEntry, options: LabOptions): Promise<void> {
  const choices = options.list && texts.list?.();
  if (choices !== undefined) {
    if (options.json) printJson(choices.json);
    else process.stdout.write(`${choices.text}\n`);
    return;
  }
  const { json, events: asEvents, html, ...rest } = options;
  const { state: _state, url: _url, adminTokenFile: _file, kube: _kube, release: _release, ...given } = rest;
  const params = lab.params.safeParse(given);
  if (!params.success) return command.error(`error: ${describeIssue(params.error)}`);
  prepareOutputFiles({ html });
  const events: LabEvent[] = [];
  const print = asEvents ? newEventOutput() : newTextOutput(texts);
  const passed = await withCleanup(async (cleanup) =>
    runLab(lab, await openHost(options, cleanup), params.data, (event) => {
      events.push(event);
      // The step `start` prints the head of a table to standard output.
      if (!json || (event.kind === 'step' && event.code !== 'start')) print(event);
    }),
  );
  if (json) printJson(documentOf(texts, events));
  const result = events.find(({ kind }) => kind === 'result');
  if (html !== undefined && result !== undefined) writeOutputFile(html, texts.page?.(result) ?? '');
  process.exitCode = passed ? 0 : events.some(isUndecided) ? 2 : 1;
}

/** The third state is no failure: a lab can end without a conclusion. */
function isUndecided({ kind, code }: LabEvent): boolean {
  return kind === 'verdict' && code === 'unknown';
}
