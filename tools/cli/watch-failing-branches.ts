import { setTimeout as delay } from 'node:timers/promises';

import type { FailingBranch } from '#contract/control/failing-branches.js';
import { describeFailingBranches } from './reports/failing-branches.js';

const pollIntervalMs = 3_000;

/**
 * Prints the error of a handler when it begins to fail repeatedly. Never ends, and does not keep the process running.
 *
 * @param read may reject while the shop restarts
 */
export async function watchFailingBranches(
  read: () => Promise<FailingBranch[]>,
  print: (text: string) => void,
): Promise<never> {
  // The text of an error can differ for each order, and would fill the terminal.
  const keyOf = ({ service, action, phase }: FailingBranch): string => `${service} ${action} ${phase}`;
  let known = new Set<string>();
  for (;;) {
    await delay(pollIntervalMs, undefined, { ref: false });
    const failing = await read().catch(() => undefined);
    if (failing === undefined) continue;
    const lines = describeFailingBranches(failing.filter((branch) => !known.has(keyOf(branch))));
    if (lines.length > 0) print(lines.join('\n'));
    known = new Set(failing.map(keyOf));
  }
}
