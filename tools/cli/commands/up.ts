import { isIPv4 } from 'node:net';
import { styleText } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { stringify } from 'yaml';

import { newProgress } from '#bootstrap/shared/progress.mjs';

import { remoteTransports, type RemoteTransport } from '#contract/choices.js';
import { splitList } from '#input/half-width.js';
import { mayHaveCredential, parseHttpUrl } from '#input/http-url.js';
import { prepareFaketime } from '#launcher/faults/clocks/faketime.js';
import { startDetached, startedDetached, tellStarter, valuesOfStarter } from '#launcher/supervisor/detach.js';
import { recoverOptions } from '#launcher/evolve/restore-state.js';
import { Launcher, type StartedLauncher } from '#launcher/shop/launcher.js';
import { runUntilStopped } from '#launcher/shop/run-until-stopped.js';
import { stateArgument, type StateFolder } from '#launcher/state/state-folder.js';
import { defaultStage, stageNumbers, type ChosenValues } from '#launcher/plan/topology.js';
import { shopValues } from '#launcher/servers/shop-values.js';
import { readOwnValues, type ValuesOptions } from '#launcher/plan/values/own-values.js';
import { readSchema } from '#launcher/plan/values/schema.js';
import {
  jsonOption,
  noUrlOption,
  printJson,
  stateOption,
  wholeNumber,
  type CommonOptions,
} from '../options.js';
import { addValuesOptions } from '../values-options.js';
import { findShop } from '../find-shop.js';
import { watchFailingBranches } from '../watch-failing-branches.js';
import { chartFolder } from '#launcher/repository.js';

export interface UpOptions extends CommonOptions, ValuesOptions {
  readonly stage?: number;
  readonly valuesOfStarter?: true;
  readonly dryRun?: true;
  readonly port: number;
  readonly detach?: true;
  readonly transport?: RemoteTransport;
  readonly networkFaults?: true;
  readonly clockFaults?: true;
  /** False with `--no-console`. */
  readonly console: boolean;
  readonly consolePort?: number;
  readonly listen: string;
  readonly otlpEndpoint?: string;
  readonly store?: string;
  readonly external?: true;
}

const defaultPort = 8080;
const loopback = '127.0.0.1';

export function addUp(program: Command): void {
  const command = program
    .command('up')
    .description('start the shop on this machine, and restart processes that end')
    .option(
      '--stage <number>',
      `stage of the architecture, from \`tristate stages\`: ${stageNumbers(chartFolder).join(', ')} (default: ${defaultStage})`,
      wholeNumber(1, 10),
    );
  addTopologyOptions(command)
    .addOption(
      new Option(
        '--transport <name>',
        'calls between the services: REST (stage 9), gRPC, or the RPC of this project (stages 9 and 10). ' +
          'Default: rest at stage 9, grpc at stage 10',
      ).choices(remoteTransports),
    )
    .option(
      '--port <port>',
      'port of the load balancer, or of the first instance at stages without nginx',
      wholeNumber(1, 65535),
      defaultPort,
    )
    .option(
      '--console-port <port>',
      'port of the web console; by default that of --port + 10, or the next free one',
      wholeNumber(1, 65535),
    )
    .option('--no-console', 'start the shop without the web console')
    .option(
      '--listen <address>',
      'IPv4 address of the web console. With another than loopback, for example 0.0.0.0, all devices in the network ' +
        'can order and watch, and operators send their codes without encryption',
      readAddress,
      loopback,
    )
    .addOption(stateOption())
    .addOption(noUrlOption())
    .option(
      '--network-faults',
      'lead all connections through a TCP proxy, so that `process cut`, `partition`, `delay` and labs can disturb them',
    )
    .option(
      '--clock-faults',
      'start services and PostgreSQL with libfaketime, so that `process clock` can shift their clocks',
    )
    .option(
      '--otlp-endpoint <url>',
      'send a trace of each request to this OpenTelemetry collector, for example http://localhost:4318',
      readHttpUrl,
    )
    .option(
      '--store <urls>',
      'etcd cluster that replaces the replicated store of stage 10, for example http://localhost:2379; separate several ' +
        'members by commas. docs/how-it-works/store.md has the variables for a login and for TLS',
      readHttpUrls,
    )
    .option('--detach', 'return as soon as the shop is ready, and leave it running')
    .addOption(jsonOption())
    .action(up);
}

function addTopologyOptions(command: Command): Command {
  return addValuesOptions(command, 'the stage')
    .option(
      '--external',
      'use the PostgreSQL and Redis that the values name, instead of starting them; see docs/reference/standard-engines.md',
    )
    .option('--dry-run', 'check the values and print the result of their merge, without starting anything')
    .addOption(new Option('--values-of-starter').hideHelp());
}

function printValues({ values, notices }: ChosenValues, { json }: UpOptions): void {
  if (json) return printJson({ values, notices });
  process.stdout.write(stringify(values, { version: '1.1' }));
  for (const notice of notices) process.stderr.write(`! ${notice}\n`);
}

async function up(given: UpOptions): Promise<void> {
  // The launcher mostly waits. Optimizing its code would take a fifth of the CPU time of its start.
  setFlagsFromString('--no-opt');
  const own = await (given.valuesOfStarter
    ? valuesOfStarter()
    : readOwnValues(given, readSchema(chartFolder)));
  const options = { ...given, own };
  if (options.dryRun) return printValues(shopValues(options), options);
  if (options.detach) {
    // Reports mistakes in the values before a state folder or a process exists.
    shopValues(recoverOptions(options, options.state).options);
    // Only this process can ask for a password.
    if (options.clockFaults) await prepareFaketime(newProgress({ stream: process.stderr }));
    const result = await startDetached(options);
    if (options.json) printJson(result);
    return;
  }
  const progress = newProgress({ stream: options.json ? process.stderr : process.stdout });
  progress.listen((text) => tellStarter({ kind: 'line', text }));
  const { consolePort, listen } = options;
  const launcher = new Launcher({
    ...options,
    stateFolder: options.state,
    restart: options,
    runOptions: describeRunOptions(options),
    progress,
    console: options.console ? { port: consolePort, listen } : undefined,
  });
  await runUntilStopped(launcher, progress, (started) => {
    progress.line(`✓ ready after ${progress.elapsed()}`);
    // The output of a detached launcher is a log, which must contain no password.
    if (options.json) {
      const content = describeStart(started, launcher.state);
      if (startedDetached) tellStarter({ kind: 'result', content });
      else printJson(content);
    } else {
      const text = welcome(started, launcher.state, startedDetached);
      if (startedDetached) tellStarter({ kind: 'line', text });
      else progress.line(text);
    }
    for (const line of started.otherData) progress.line(line);
    // Only own values can add a service, or replace a handler.
    if (!startedDetached && own.values['services'] !== undefined)
      void watchFailingBranches(
        async () => (await findShop({ state: options.state })).control.failingBranches(),
        (text) => progress.line(text),
      );
  });
}

/** The options that a later `up` needs to run in the same way, besides stage, values and --state. */
function describeRunOptions(options: UpOptions): string {
  const { port, console: hasConsole, consolePort, listen, clockFaults, external } = options;
  return [
    port === defaultPort ? '' : ` --port ${port}`,
    consolePort === undefined ? '' : ` --console-port ${consolePort}`,
    hasConsole ? '' : ' --no-console',
    listen === loopback ? '' : ` --listen ${listen}`,
    clockFaults ? ' --clock-faults' : '',
    external ? ' --external' : '',
    startedDetached ? ' --detach' : '',
  ].join('');
}

function readHttpUrl(text: string): string {
  const url = parseHttpUrl(text);
  if (url === undefined) throw new InvalidArgumentError('Enter an address such as http://localhost:4318.');
  if (mayHaveCredential(url))
    throw new InvalidArgumentError(
      'An address takes neither a login nor a query. Set OTEL_EXPORTER_OTLP_HEADERS for a collector, or TRISTATE_STORE_USER and TRISTATE_STORE_PASSWORD_FILE for a store.',
    );
  return url.href.replace(/\/$/, '');
}

function readHttpUrls(text: string): string {
  return splitList(text).map(readHttpUrl).join(',');
}

function readAddress(text: string): string {
  if (!isIPv4(text)) throw new InvalidArgumentError('Enter an IPv4 address of this machine.');
  return text;
}

function describeStart(started: StartedLauncher, state: StateFolder): unknown {
  const { url, otherUrls, users, consoleAddress } = started;
  return {
    ...(consoleAddress !== undefined && { console: consoleAddress }),
    url,
    ...(otherUrls.length > 0 && { otherUrls }),
    docs: `${url}/api/docs`,
    users,
    adminTokenFile: state.adminTokenPath,
    stateFolder: state.path,
  };
}

function welcome(
  { url, otherUrls, stage, stageName, users, consoleAddress }: StartedLauncher,
  state: StateFolder,
  detached: boolean,
): string {
  const at = stateArgument(state.path);
  const stop = `npx tristate down${at}`;
  return `
The shop is running at stage ${stage} (${stageName}).

  ${otherUrls.length === 0 ? 'API       ' : 'instances '}     ${column([url, ...otherUrls])}
  API docs       ${url}/api/docs
  users          ${column(users.map(({ owner, password }) => `${owner} / ${password}`))}
  admin token    in ${state.adminTokenPath}

Try: npx tristate order${at} --count 5, npx tristate status${at}, npx tristate verify${at}

${detached ? `Stop it with: ${stop}` : `Stop it with Ctrl-C here, or elsewhere with: ${stop}`}
${consoleAddress === undefined ? '' : describeConsole(consoleAddress, at)}`;
}

/** The last and most visible lines: most users need nothing else. */
function describeConsole(address: string, at: string): string {
  return `
console  ${process.stdout.isTTY ? styleText('bold', address) : address}

The address makes one browser the operator, within ten minutes. For a new one: npx tristate console${at}
`;
}

/** One below the other. */
function column(texts: readonly string[]): string {
  return texts.join(`\n${' '.repeat(17)}`);
}
