import { setTimeout as delay } from 'node:timers/promises';
import { Option, type Command } from 'commander';
import type { ListedMembers } from '#contract/membership/listed-members.js';
import { detectorNames, type DetectorName } from '#protocols/failure-detector/detector.js';

import { findShop } from '../find-shop.js';
import { Failure } from '#client/failure.js';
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
  const client = (await findShop(options)).control.members;
  const first = detector === undefined ? await client.list() : await client.switchDetector(detector);
  if (watch !== true) {
    if (json) printJson(first);
    else process.stdout.write(membersTable(first));
    return;
  }
  for (;;) {
    const view = await look(client);
    if (json) process.stdout.write(`${JSON.stringify(view)}\n`);
    else show(typeof view === 'string' ? `${view}\n` : membersTable(view));
    await delay(watchEveryMs);
  }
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
