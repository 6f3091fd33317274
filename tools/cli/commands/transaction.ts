import type { Command } from 'commander';

import type { ControlClient } from '#client/control-client.js';
import { plainName } from '#input/names.js';
import { repairAll } from '#client/repair-all.js';
import { findShop } from '../find-shop.js';
import { addShopOptions, allOptions, printJson, type ShopOptions } from '../options.js';
import { drawDiagram } from '#protocols/trace/diagram/diagram.js';
import { describeHolds, describeMissing } from '../reports/describe-verdict.js';
import { hasColour } from '../status-line.js';
import { holdsOf } from '#protocols/trace/measure.js';

export function addTransaction(program: Command): void {
  const transaction = addShopOptions(
    program
      .command('transaction')
      .description('draw the events of a recent order')
      .argument('<gid>', 'id of the order', plainName),
  ).action(show);
  addShopOptions(
    transaction
      .command('repair')
      .description('give a diverged transaction one outcome in all branches')
      .argument('[gid]', 'id of the order', plainName)
      .option('--all', 'repair each transaction that verify names; exit code 1 if a violation remains'),
  ).action(repair);
}

/** Stages 1 to 9 have no coordinator, and so no transaction log. */
const withoutLog = new Set(['local', 'best-effort']);

async function show(gid: string, options: ShopOptions): Promise<void> {
  const { control } = await findShop(options);
  const transaction = await control.transaction(gid);
  if (options.json) return printJson(transaction);
  const { protocol = 'unknown protocol', outcome = 'open', events, log, missing } = transaction;
  const lines = [
    `${protocol}  ${gid}  ${outcome}`,
    '',
    drawDiagram(events, { colour: hasColour() }),
    describeHolds(holdsOf(events)),
    ...describeMissing(missing),
    ...(withoutLog.has(protocol)
      ? []
      : [`in the log: ${log.map(({ kind }) => kind).join(', ') || 'nothing'}`]),
  ];
  process.stdout.write(`${lines.join('\n')}\n`);
}

async function repair(gid: string | undefined, _: unknown, command: Command): Promise<void> {
  const options = allOptions<ShopOptions & { readonly all?: true }>(command);
  if ((gid === undefined) === (options.all === undefined))
    command.error('error: give the id of an order, or --all');
  const { control } = await findShop(options);
  if (gid === undefined) return repairEverything(control, options);
  const { result, detail } = await control.repair(gid);
  if (options.json) printJson({ gid, result, detail });
  else process.stdout.write(`${result}${detail === undefined || detail === '' ? '' : `: ${detail}`}\n`);
}

async function repairEverything(control: ControlClient, { json }: ShopOptions): Promise<void> {
  const { repairs, violated } = await repairAll(control);
  const lines = repairs.map(
    ({ gid, result, detail }) => `${gid}  ${result}${detail === '' ? '' : `: ${detail}`}`,
  );
  const remaining = violated.map((name) => `Still violated: ${name}`);
  const advice = violated.length === 0 ? [] : ['For the details: npx tristate verify'];
  if (json) printJson({ repairs, violated });
  else
    process.stdout.write(
      `${[lines.join('\n') || 'nothing-to-repair', ...remaining, ...advice].join('\n')}\n`,
    );
  process.exitCode = violated.length > 0 || repairs.some(({ result }) => result === 'failed') ? 1 : 0;
}
