import type { Command } from 'commander';

import { describeLosses } from '#client/cluster-notices.js';
import type { ControlClient, Verdict } from '#client/control-client.js';
import { Failure } from '#client/failure.js';
import { violatingGids } from '#client/repair-all.js';
import type { FailingBranch } from '#contract/control/failing-branches.js';
import { findShop, type FoundShop } from '../find-shop.js';
import { addShopOptions, duration, printJson, type CommonOptions, type ShopOptions } from '../options.js';
import { adviseRepair } from '../reports/advise-repair.js';
import { describeFailingBranches } from '../reports/failing-branches.js';
import { listInvariants } from '#rendering/describe-verdict.js';
import { tellIfSlow } from '../status-line.js';
import { withState } from '../suggested-state.js';

const firstStageWithCoordinator = 10;
const defaultWaitSeconds = 15;
/** A check that takes this much longer than `--wait` is announced. It may take 90 s longer before it fails. */
const silentMs = 5_000;

interface VerifyOptions extends ShopOptions {
  /** Seconds. */
  readonly wait: number;
}

export function addVerify(program: Command): void {
  addShopOptions(
    program
      .command('verify')
      .description('check the invariants of the running shop; exit code 1 if one is violated')
      .option(
        '--wait <seconds>',
        'time for transactions in flight to end, before a difference is a violation',
        duration(0, 60, 's'),
        defaultWaitSeconds,
      ),
  ).action(verify);
}

async function verify(options: VerifyOptions): Promise<void> {
  const { result, lines } = await checkShop(await findShop(options), options, options.wait);
  if (options.json) printJson(result);
  else process.stdout.write(`${lines.join('\n')}\n`);
  process.exitCode = result.ok ? 0 : 1;
}

export interface Verification {
  readonly result: Verdict & {
    readonly lossyFailovers: unknown;
    /** Null if the shop has not reported them. */
    readonly failingBranches: readonly FailingBranch[] | null;
  };
  /** For a person; empty with `--json`. */
  readonly lines: readonly string[];
}

export async function checkShop(
  { control }: FoundShop,
  options: CommonOptions,
  waitSeconds = defaultWaitSeconds,
): Promise<Verification> {
  const waitMs = Math.round(waitSeconds * 1_000);
  const clusters = control.database.pollAll();
  const report = await tellIfSlow(
    control.invariants(waitMs),
    waitMs + silentMs,
    'no result yet: the shop has many orders, or a process does not respond, which `status` would show',
  ).catch(explainUnknown);
  // A lost order takes its debit and its stock with it, so the books balance, and only the failover knows of the loss.
  const found = await clusters;
  const lossyFailovers = found?.flatMap((cluster) => cluster.lossyFailovers ?? []) ?? null;
  const failingBranches = await control.failingBranches().catch(() => null);
  const result = { ...report, lossyFailovers, failingBranches };
  if (options.json) return { result, lines: [] };
  const errors = describeFailingBranches(failingBranches ?? []);
  // A failing handler keeps its transactions open, so they miss their deadlines. Their data needs no correction.
  const isOnlyLate =
    violatingGids(report).length === 0 && report.laws.every(({ ok, isDeadline }) => ok || isDeadline);
  const advice =
    report.ok || (errors.length > 0 && isOnlyLate)
      ? []
      : await adviseRepair(report, control, await hasCoordinator(control));
  const losses = found
    ? describeLosses(found)
    : ['Not checked for failovers with losses: the database failover does not respond.'];
  const notices = losses.map((loss) => `! ${loss}`);
  const hints = advice.map((line) => withState(line, options));
  return { result, lines: [...listInvariants(report, errors.length > 0), ...notices, ...errors, ...hints] };
}

/**
 * Rethrows an error of the invariant check. If a service was unavailable, it adds to the message that the result is
 * unknown, which does not mean that an invariant is violated.
 */
function explainUnknown(error: unknown): never {
  if (!(error instanceof Failure) || error.code !== 'upstream-unavailable') throw error;
  throw new Failure(
    `${error.message}.\nThe result is unknown, which is not a violation. Verify again when that service and its database are back.`,
    { code: error.code },
  );
}

/**
 * True if the shop's stage has a coordinator. Also true if the topology cannot be read: the result only selects the
 * repair advice, so that error must not prevent `verify` from printing its report.
 */
async function hasCoordinator(control: ControlClient): Promise<boolean> {
  const topology = await control.topology().catch(() => undefined);
  return topology === undefined || topology.stage >= firstStageWithCoordinator;
}
