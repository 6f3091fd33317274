import { setTimeout as delay } from 'node:timers/promises';
import { Option, type Command } from 'commander';
import { canaryName } from '#contract/canaries.js';
import type { ListedMembers } from '#contract/membership/listed-members.js';
import { detectorNames, type DetectorName } from '#protocols/failure-detector/detector.js';

import { findShop } from '../find-shop.js';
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
  const { members: client, processes } = (await findShop(options)).control;
  const first = detector === undefined ? await client.list() : await client.switchDetector(detector);
  // The control plane is no member, and a canary is planned only while it is a member.
  const planned = (json ? [] : await processes.list()).filter(
    ({ name, service }) => service !== 'control-plane' && !name.startsWith(canaryName(service)),
  );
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
