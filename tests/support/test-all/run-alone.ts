import { mkdirSync } from 'node:fs';
import { constants } from 'node:os';
import { browserParts, ensureSystemParts, onDemandParts } from '#bootstrap/install/system-parts.mjs';
import { newProgress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import { lockShop, ShopInUse } from '#launcher/state/shop-lock.js';
import type { StateFolder } from '#launcher/state/state-folder.js';
import { resultsFolder } from './results.js';
import type { Unit } from './unit.js';

/**
 * Prepares the checkout for `work`, which runs some of these units, and must stop once `interruption` has aborted.
 * @throws Failure if a gate or a search runs here already, since both would share the CPU and the Docker engine
 */
export async function runAlone(
  units: readonly Unit[],
  work: (interruption: AbortSignal) => Promise<void>,
): Promise<void> {
  const unlock = lockCheckout();
  try {
    // A unit has no terminal in which sudo could ask for a password.
    if (process.stdin.isTTY && units.some(({ command }) => /on-demand|e2e|test-system/.test(command.join())))
      for (const parts of [undefined, browserParts, onDemandParts])
        await ensureSystemParts(newProgress(), parts).catch((error: Error) => console.error(error.message));
    const interruption = new AbortController();
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
      process.on(signal, () => {
        process.exitCode = 128 + constants.signals[signal];
        interruption.abort();
      });
    await work(interruption.signal);
  } finally {
    unlock();
  }
}

function lockCheckout(): () => void {
  mkdirSync(resultsFolder, { recursive: true });
  try {
    return lockShop({ path: resultsFolder } as StateFolder, 'tests');
  } catch (error) {
    if (!(error instanceof ShopInUse)) throw error;
    throw new Failure(`The gate or the search already runs in this checkout (process ${error.pid}).`);
  }
}
