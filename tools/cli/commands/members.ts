import { setTimeout as delay } from 'node:timers/promises';
import { Option, type Command } from 'commander';
import { canaryName } from '#contract/canaries.js';
import type { ProcessPulse } from '#contract/control/process-openapi.js';
import type { ListedMembers } from '#contract/membership/listed-members.js';
import { detectorNames, type DetectorName } from '#protocols/failure-detector/detector.js';

import { findShop } from '../find-shop.js';
import type { ControlClient } from '#client/control-client.js';
import { Failure } from '#client/failure.js';
import { listUnknown } from '#client/inspect-remote-shop.js';
import type { MembersClient } from '#client/members-client.js';
import { membersTable } from '../reports/members-table.js';
import { addShopOptions, printJson, type ShopOptions } from '../options.js';

interface MembersOptions extends ShopOptions {
  readonly watch?: true;
  readonly detector?: DetectorName;
}

const watchEveryMs = 500;

export function addMembers(program: Command): void {
  addShopOptions(
    program
      .command('members')
      .description('show all instances and their health, from heartbeats')
      .option('--watch', 'repeat until Ctrl-C')
      .addOption(
        new Option('--detector <name>', 'failure detector to switch to first').choices(detectorNames),
      ),
  )
    .addHelpText(
      'after',
      '\nφ is the suspicion of the phi-accrual detector, `missed` the number of heartbeats that the periodic detector misses.\n' +
        'The active detector stands above the table. A suspected instance still receives requests, a dead one does not.\n' +
        'With --watch --json, each view is one line.\n',
    )
    .action(members);
}

async function members(options: MembersOptions): Promise<void> {
  const { json, watch, detector } = options;
  const { control } = await findShop(options);
  const client = control.members;
  const first = detector === undefined ? await client.list() : await client.switchDetector(detector);
  const planned = json ? [] : await listPlanned(control, first);
  const describe = (view: ListedMembers): string => membersTable(view, listUnknown(planned, view.members));
  if (watch !== true) {
    if (json) printJson(first);
    else process.stdout.write(describe(first));
    return;
  }
  for (;;) {
    const view = await look(client);
    if (json) process.stdout.write(`${JSON.stringify(view)}\n`);
    else show(typeof view === 'string' ? `${view}\n` : describe(view));
    await delay(watchEveryMs);
  }
}

/** The processes that should be members. Their pulses take a request to each, and only matter if one seems missing. */
async function listPlanned(control: ControlClient, view: ListedMembers): Promise<ProcessPulse[]> {
  // The control plane is no member, and a canary is planned only while it is a member.
  const isPlanned = ({ name, service }: ProcessPulse): boolean =>
    service !== 'control-plane' && !name.startsWith(canaryName(service));
  const named = (await control.topology().catch(() => undefined))?.processes.filter(isPlanned);
  if (named !== undefined && listUnknown(named, view.members).length === 0) return named;
  return (await control.processes.list()).filter(isPlanned);
}

/** Prints that the control plane is unavailable, and continues to watch. */
async function look(client: MembersClient): Promise<ListedMembers | string> {
  try {
    return await client.list();
  } catch (error) {
    if (error instanceof Failure) return error.message;
    throw error;
  }
}

/** On a terminal, replaces the previous table. */
function show(text: string): void {
  const clear = process.stdout.isTTY ? '\u001b[H\u001b[J' : '';
  process.stdout.write(`${clear}${text}`);
}
