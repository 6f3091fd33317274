import { InvalidArgumentError, type Command } from 'commander';

import { cacheProtectionNames, settingsSchema, type SettingsChange } from '#contract/control/settings.js';
import type { SettingsView } from '#contract/control/fault-schemas.js';
import { hintSentenceFor } from '#input/hints.js';
import { findName, plainName } from '#input/names.js';
import { findShop } from '../find-shop.js';
import { addShopOptions, printJson, type ShopOptions } from '../options.js';

/** Every switch by the name that it has on the command line. */
export const switchNames = [...cacheProtectionNames.map((name) => `cache.${name}`), 'overload.enabled'];

export function addSettings(program: Command): void {
  const settings = program
    .command('settings')
    .description('switch protections of the running shop on or off, to compare their effect');
  addShopOptions(
    settings.command('get').description('show what is switched on, off, or as configured'),
  ).action(async (options: ShopOptions) => {
    const { control } = await findShop(options);
    show(await control.settings.read(), options.json);
  });
  addShopOptions(
    settings
      .command('set')
      .argument('<switch...>', `NAME=on or NAME=off, with ${switchNames.join(', ')}`, addSwitch)
      .description('change switches in all processes; all others stay as they are'),
  )
    .addHelpText('after', '\nExample:\n  npx tristate settings set cache.filter=off overload.enabled=off')
    .action(async (change: SettingsChange, options: ShopOptions) => {
      const { settings } = (await findShop(options)).control;
      const { settings: current } = await settings.read();
      show(await settings.replace(merge(current, change)), options.json);
    });
  addShopOptions(settings.command('reset').description('all as configured')).action(
    async (options: ShopOptions) => {
      const { control } = await findShop(options);
      show(await control.settings.replace({}), options.json);
    },
  );
}

/** Reads one argument, and adds it to those before. */
export function addSwitch(text: string, before: SettingsChange | undefined): SettingsChange {
  const [typed = '', value, ...more] = text.split(/[=＝]/).map(plainName);
  const name = findName(typed, switchNames) ?? typed;
  if ((value !== 'on' && value !== 'off') || more.length > 0)
    throw new InvalidArgumentError(`Write ${switchNames.includes(name) ? name : 'NAME'}=on or =off.`);
  if (!switchNames.includes(name)) throw new InvalidArgumentError(hintSentenceFor(name, switchNames));
  const [group = '', key = ''] = name.split('.');
  return merge(before ?? {}, settingsSchema.parse({ [group]: { [key]: value === 'on' } }));
}

function merge(one: SettingsChange, other: SettingsChange): SettingsChange {
  return settingsSchema.parse({
    cache: { ...one.cache, ...other.cache },
    overload: { ...one.overload, ...other.overload },
  });
}

function show({ settings, unreached }: SettingsView, json: true | undefined): void {
  if (json) return printJson({ settings, unreached });
  const width = Math.max(...switchNames.map((name) => name.length));
  const lines = switchNames.map((name) => `${name.padEnd(width)}  ${stateOf(settings, name)}`);
  process.stdout.write(`${lines.join('\n')}\n`);
  if (unreached.length > 0)
    process.stdout.write(
      `! ${unreached.join(', ')} did not respond, and will receive the change when they do\n`,
    );
}

function stateOf(settings: SettingsChange, name: string): string {
  const [group, key = ''] = name.split('.');
  const switches: Readonly<Record<string, boolean | undefined>> =
    (group === 'cache' ? settings.cache : settings.overload) ?? {};
  const value = switches[key];
  return value === undefined ? 'as configured' : value ? 'on' : 'off';
}
