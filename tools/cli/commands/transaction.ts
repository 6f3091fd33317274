import type { Command } from 'commander';

import type { ControlClient } from '#client/control-client.js';
import { plainName } from '#input/names.js';
import { violatingGids } from '../reports/advise-repair.js';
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
      .option('--all', 'repair each transaction that verify names; exit code 1 if one cannot be repaired'),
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
  if (gid === undefined) return repairAll(control, options);
  const { result, detail } = await control.repair(gid);
  if (options.json) printJson({ gid, result, detail });
  else process.stdout.write(`${result}${detail === undefined || detail === '' ? '' : `: ${detail}`}\n`);
}

/** Each repair first reads the books twice, with a pause between. */
const repairsAtOnce = 16;

async function repairAll(control: ControlClient, { json }: ShopOptions): Promise<void> {
  const gids = violatingGids(await control.invariants(0));
  const repairs: { gid: string; result: string; detail: string }[] = [];
  for (let first = 0; first < gids.length; first += repairsAtOnce) {
    const next = gids
      .slice(first, first + repairsAtOnce)
      .map((gid) =>
        control.repair(gid).catch((error: Error) => ({ gid, result: 'failed', detail: error.message })),
      );
    repairs.push(...(await Promise.all(next)));
  }
  const lines = repairs.map(
    ({ gid, result, detail }) => `${gid}  ${result}${detail === '' ? '' : `: ${detail}`}`,
  );
  if (json) printJson({ repairs });
  else process.stdout.write(`${lines.join('\n') || 'nothing-to-repair'}\n`);
  process.exitCode = repairs.some(({ result }) => result === 'failed') ? 1 : 0;
}
