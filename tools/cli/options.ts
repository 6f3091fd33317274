import { InvalidArgumentError, Option, type Command } from 'commander';

import { formatDuration, parseDuration, type DurationUnit } from '#input/duration.js';
import { toHalfWidth } from '#input/half-width.js';
import { isCheckout } from '#bootstrap/shared/folders.mjs';
import type { Release } from '#kube/release.js';
import { defaultStateFolder } from '#launcher/state/state-folder.js';

/** Reads a whole number between two bounds from the command line. */
export function wholeNumber(min: number, max: number): (text: string) => number {
  return (typed) => {
    const text = toHalfWidth(typed);
    const value = Number(text);
    if (!/^\d+$/.test(text) || value < min || value > max) {
      throw new InvalidArgumentError(`Enter a whole number from ${min} to ${max}.`);
    }
    return value;
  };
}

/** Refuses a repeated option, of which commander would silently keep the last value. */
export function onlyOnce(advice: string): (text: string, earlier: string | undefined) => string {
  return (text, earlier) => {
    if (earlier !== undefined) throw new InvalidArgumentError(`The option is given twice. ${advice}`);
    return text;
  };
}

/** Reads `20` or `20%`. */
export function percent(min: number, max: number): (text: string) => number {
  return (text) => wholeNumber(min, max)(toHalfWidth(text).replace(/ *%$/, ''));
}

/** Reads a duration between two bounds. The bounds, the result and a bare number are in `unit`. */
export function duration(min: number, max: number, unit: DurationUnit = 'ms'): (text: string) => number {
  return (text) => {
    const value = parseDuration(text, unit);
    if (value === undefined || value < min || value > max)
      throw new InvalidArgumentError(`Enter ${describeDuration(min, max, unit)}.`);
    return unit === 'ms' ? Math.round(value) : value;
  };
}

function describeDuration(min: number, max: number, unit: DurationUnit): string {
  return `a duration from ${formatDuration(min, unit)} to ${formatDuration(max, unit)} (a bare number is in ${unit})`;
}

export interface CommonOptions {
  readonly state: string;
  readonly json?: true;
}

export function stateOption(): Option {
  return new Option('--state <folder>', 'folder with data, logs and secrets of the shop').default(
    defaultStateFolder,
    isCheckout ? '.tristate in the repository' : defaultStateFolder,
  );
}

/** The options by which `findShop()` finds the shop of a command. */
export interface ShopOptions extends CommonOptions {
  readonly kube?: string;
  readonly url?: string;
  readonly adminTokenFile?: string;
  /** Of `--kube`, which also sets `url`. */
  readonly release?: Release;
}

export const kubeOption = '--kube <release>';

export function addShopOptions(command: Command): Command {
  return addRemoteOptions(command.addOption(stateOption()));
}

/** The options that name a shop in containers or in Kubernetes. */
export function addRemoteOptions(command: Command): Command {
  return command
    .addOption(
      new Option('--url <url>', 'shop that runs elsewhere, for example in containers')
        .env('TRISTATE_URL')
        .conflicts('state'),
    )
    .addOption(
      new Option('--admin-token-file <file>', 'file with the admin token of that shop').env(
        'TRISTATE_ADMIN_TOKEN_FILE',
      ),
    )
    // The help of `tristate` itself describes it.
    .addOption(new Option(kubeOption).hideHelp().conflicts(['state', 'url']))
    .addOption(jsonOption());
}

/** Options of a subcommand and of the command before it. The default of one does not replace the value of the other. */
export function allOptions<Options extends object>(command: Command): Options {
  const commands: Command[] = [];
  for (let one: Command | null = command; one !== null; one = one.parent) commands.unshift(one);
  const read = (isDefault: boolean): [string, unknown][] =>
    commands.flatMap((one) =>
      Object.entries(one.opts()).filter(
        ([name]) => (one.getOptionValueSource(name) === 'default') === isDefault,
      ),
    );
  return Object.fromEntries([...read(true), ...read(false)]) as Options;
}

/** Explains why a command has no `--url`. */
export function noUrlOption(): Option {
  return new Option('--url <url>').hideHelp().argParser(() => {
    throw new InvalidArgumentError(
      'This command starts or ends processes, so it needs a shop on this machine.',
    );
  });
}

export function jsonOption(): Option {
  return new Option('--json', 'print the result as JSON');
}

export function printJson(content: unknown): void {
  process.stdout.write(`${JSON.stringify(content, null, 2)}\n`);
}
