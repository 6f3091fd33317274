import type { Command } from 'commander';

import type { ControlClient, RecordedTransaction } from '#client/control-client.js';
import { plainName } from '#input/names.js';
import { isUnfinished, repairAll, repairOne, type RepairOutcome } from '#client/repair-all.js';
import { findShop } from '../find-shop.js';
import { addShopOptions, allOptions, printJson, type ShopOptions } from '../options.js';
import { drawDiagram } from '#protocols/trace/diagram/diagram.js';
import { countResults, newRepairDescriber } from '../reports/describe-repairs.js';
import { noTransactionNamed } from '../reports/advise-repair.js';
import { describeFailingBranches, readErrorsOf } from '../reports/failing-branches.js';
import { describeHolds, describeMissing } from '#rendering/describe-verdict.js';
import { hasColour } from '../status-line.js';
import { summarizeEffects } from '#protocols/trace/effect-words.js';
import { effectsOf } from '#protocols/trace/effects.js';
import { holdsOf } from '#protocols/trace/measure.js';
import { withState } from '../suggested-state.js';

interface RepairFlags extends ShopOptions {
  readonly all?: true;
  readonly dryRun?: true;
}

const onlyStoredRecords =
  'The stored records agree. A repair cannot see damage on which they all agree, such as an order that was placed twice.\n';

const onProgress = (text: string): void => void process.stderr.write(`${text}\n`);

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
      .description(
        'make all branches of a transaction match its outcome; exit code 1 if a person has to decide',
      )
      .argument('[gid]', 'id of the order', plainName)
      .option('--all', 'repair each transaction that verify names; exit code 1 if a violation remains')
      .option('--dry-run', 'show what the repair would do, and change nothing'),
  ).action(repair);
}

/** Stages 1 to 9 have no coordinator, and so no transaction log. */
const withoutLog = new Set(['local', 'best-effort']);

async function show(gid: string, options: ShopOptions): Promise<void> {
  const { control } = await findShop(options);
  const transaction = withProtocol(await control.transaction(gid));
  const errors = await readErrorsOf(control, transaction);
  const effects = effectsOf(transaction);
  if (options.json)
    return printJson({ ...transaction, effects: effects.branches, failingBranches: errors.branches });
  const { protocol = 'unknown protocol', outcome = 'open', events, log, missing } = transaction;
  const lines = [
    `${protocol}  ${gid}  ${outcome}`,
    '',
    drawDiagram(events, { colour: hasColour() }),
    ...summarizeEffects(effects),
    describeHolds(holdsOf(events)),
    ...describeMissing(missing),
    ...(withoutLog.has(protocol)
      ? []
      : [`in the log: ${log.map(({ kind }) => kind).join(', ') || 'nothing'}`]),
    ...errors.lines,
  ];
  process.stdout.write(`${lines.join('\n')}\n`);
}

/**
 * The shop reads the protocol from the log, to which `none` writes nothing. Only a saga also sends `apply`, and a saga
 * logs its beginning first.
 */
function withProtocol(transaction: RecordedTransaction): RecordedTransaction {
  const { protocol, events, log, missing } = transaction;
  const mayBeLogged =
    log.length > 0 || missing.includes('log') || events.some(({ what }) => what.kind === 'logged');
  const hasApply = events.some(({ what }) => 'message' in what && what.message === 'apply');
  return protocol === undefined && hasApply && !mayBeLogged
    ? { ...transaction, protocol: 'none' }
    : transaction;
}

async function repair(gid: string | undefined, _: unknown, command: Command): Promise<void> {
  const options = allOptions<RepairFlags>(command);
  if ((gid === undefined) === (options.all === undefined))
    command.error('error: give either the id of an order or --all');
  const { control } = await findShop(options);
  if (gid === undefined) return repairEverything(control, options);
  const { json, dryRun } = options;
  const outcome = await repairOne(control, gid, { isDryRun: dryRun, onProgress });
  if (json) printJson({ ...outcome, dryRun });
  else
    process.stdout.write(`${newRepairDescriber({ isDryRun: dryRun, hasIds: false })(outcome).join('\n')}\n`);
  if (!json && outcome.result === 'nothing-to-repair') process.stderr.write(onlyStoredRecords);
  process.exitCode = isUnfinished(outcome) ? 1 : 0;
}

async function repairEverything(control: ControlClient, options: RepairFlags): Promise<void> {
  const { json, dryRun } = options;
  const describe = newRepairDescriber({ isDryRun: dryRun });
  const print = (outcome: RepairOutcome): void =>
    void process.stdout.write(`${describe(outcome).join('\n')}\n`);
  const { repairs, violated, isPartial } = await repairAll(control, {
    isDryRun: dryRun,
    onProgress,
    onResult: json ? undefined : print,
  });
  const lines =
    repairs.length > 0
      ? []
      : violated.length === 0
        ? ['nothing-to-repair']
        : await adviseWithoutRepair(control);
  if (repairs.length > 1) lines.push('', countResults(repairs, dryRun));
  if (isPartial)
    lines.push(`The dry run covers only the oldest ${repairs.length} transactions. The repair does all.`);
  lines.push(...violated.map((name) => `${dryRun ? 'Violated now' : 'Still violated'}: ${name}`));
  if (violated.length > 0) lines.push(withState('For the details: npx tristate verify', options));
  if (json) printJson({ repairs, violated, dryRun, ...(isPartial && { isPartial }) });
  else process.stdout.write(lines.map((line) => `${line}\n`).join(''));
  if (!json && repairs.length === 0 && violated.length === 0) process.stderr.write(onlyStoredRecords);
  process.exitCode = violated.length > 0 || repairs.some(isUnfinished) ? 1 : 0;
}

/** Returns the advice for violations that name no transaction. */
async function adviseWithoutRepair(control: ControlClient): Promise<string[]> {
  const failing = await control.failingBranches().catch(() => []);
  return failing.length > 0 ? describeFailingBranches(failing) : [noTransactionNamed];
}
