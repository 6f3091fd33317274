import { Failure } from '#client/failure.js';
import { waitFor } from '#client/wait-for.js';
import type { CliResult } from '../e2e/shop.js';
import { judgeRepair, judgeWatch, type RepairResult, type WatchResult } from './judge.js';
import type { Programs } from './programs.js';
import { canaryServices, type Release } from './release.js';
import { SmallShop } from './small-shop.js';
import { isAtRest, readTruth, type Truth } from './truth.js';

/** The output of a command, the truth after it, and what that says about the command. */
type Judged<Result> = CliResult & { readonly truth: Truth; readonly result: Result };

export interface Outcome {
  readonly release: Release;
  readonly watch: Judged<WatchResult>;
  readonly repair?: Judged<RepairResult>;
}

/** A large share gives the canary enough orders in a short load. */
const canaryPercent = 50;
/** Work that is still in flight after this time counts as damage. */
const restTimeoutMs = 60_000;

/** Tries one release after the other. Releases with the same protocol share a shop, whose data is reset for each. */
export async function* tryReleases(
  programs: Programs,
  releases: readonly Release[],
  { repairs = true, experiment = 'watch' } = {},
): AsyncGenerator<Outcome> {
  let shop: SmallShop | undefined;
  try {
    for (const release of releases.toSorted((one, other) => one.protocol.localeCompare(other.protocol))) {
      const hasSearch = release.service === 'search';
      const hasCache = release.needsCache === true;
      if (
        shop?.protocol !== release.protocol ||
        shop.hasSearch !== hasSearch ||
        shop.hasCache !== hasCache ||
        !(await isAtRest(shop)) ||
        !(await shop.reset())
      ) {
        await shop?.remove();
        shop = new SmallShop(programs, release.protocol, hasSearch, hasCache);
        await shop.start();
      }
      const watch = await watchAndRollBack(shop, release, experiment);
      yield { release, watch, ...(repairs && { repair: await repair(shop, watch.truth) }) };
    }
  } finally {
    await shop?.remove();
  }
}

async function watchAndRollBack(
  shop: SmallShop,
  release: Release,
  experiment: string,
): Promise<Judged<WatchResult>> {
  const isCanary = release.restartsShop !== true && canaryServices.some((name) => name === release.service);
  const canary = `services.${release.service}.canary`;
  const values = `${canary}.program=${shop.programs.writeCanary(release)},${canary}.percent=${canaryPercent}`;
  const command = isCanary
    ? shop.lineOf(['release', 'start', '--set', values])
    : shop.restartLine(shop.programs.writeReplacement(release));
  const output = await shop.run(['run', experiment, '--json'], command);
  const trial = JSON.parse(output.stdout || '{}').variants?.[0].trials[0];
  // A crash of `watch` also has the exit code 1, and must not count as a verdict.
  if (trial?.command.exitCode !== 0)
    throw new Failure(
      `${release.name} was not released under \`watch\`:\n${output.stderr}${output.stdout.slice(0, 500)}`,
    );
  await (isCanary ? shop.require(['release', 'rollback', release.service]) : shop.restart());
  const truth = await truthAtRest(shop);
  const result = judgeWatch(
    output.exitCode,
    release.isHarmless === true,
    truth,
    trial.figures['lost-orders'],
  );
  return { result, truth, ...output };
}

async function repair(shop: SmallShop, before: Truth): Promise<Judged<RepairResult>> {
  const output = await shop.run(['transaction', 'repair', '--all']);
  const truth = await truthAtRest(shop);
  return { result: judgeRepair(output.exitCode, before, truth), truth, ...output };
}

async function truthAtRest(shop: SmallShop): Promise<Truth> {
  await waitFor(() => isAtRest(shop), { timeoutMs: restTimeoutMs, intervalMs: 1_000 });
  return readTruth(shop);
}
