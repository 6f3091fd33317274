import { Argument, Option, type Command } from 'commander';
import type { Progress } from '#bootstrap/shared/progress.mjs';
import { wholeNumber } from '#cli/options.js';
import { comparisonNames, type ComparisonName } from '#contract/console/comparison.js';
import { benchAction } from './bench-action.js';
import { benchCache } from './cache/cache-bench.js';
import { benchCommits } from './commit/commit-bench.js';
import { commitCases } from './commit/commit-result.js';
import { benchDbos } from './dbos/dbos-bench.js';
import { benchEvolve } from './evolve/evolve-bench.js';
import { benchFailover } from './failover/failover-bench.js';
import { benchIdle } from './idle/idle-bench.js';
import { listOf } from './list-of.js';
import { benchLoadTester } from './load-tester/load-tester-bench.js';
import { addedServiceTable, benchAddedService } from './order/added-service-bench.js';
import { benchOrders } from './order/order-bench.js';
import { addRoundOptions, addTimeOptions, caseNames } from './order/order-options.js';
import { benchEveryday, everydayTable } from './release/everyday-bench.js';
import { benchFirstStart } from './release/first-start-bench.js';
import { benchReload } from './release/reload-bench.js';
import { cacheTable } from './report/cache-report.js';
import { commitReport } from './report/commit-report.js';
import { failoverTable, loadTesterTable, scheduleTable, storeTable } from './report/component-reports.js';
import { dbosTable } from './report/dbos-report.js';
import { evolveTable, firstStartTable, reloadTable, verifyTable } from './report/operation-reports.js';
import { benchReads, readCaseNames } from './reads/reads-bench.js';
import { readTable } from './report/reads-report.js';
import { orderReport } from './report/order-report.js';
import { stepReport } from './report/step-report.js';
import { transportReport } from './report/transport-report.js';
import { benchScaleOut, scaleOutTable } from './scaling/scale-out-bench.js';
import type { ScalingPlan } from './scaling/scaling-result.js';
import { benchStep, type StepPlan } from './step/step-bench.js';
import { benchStore } from './store/store-bench.js';
import { benchTransports } from './transport/transport-bench.js';
import { benchVerify } from './verify/verify-bench.js';
import { wholeDuration } from './whole-duration.js';

/** Adds a command for each benchmark: its options, the function that measures, and the function that reports. */
export function addBenches(program: Command): void {
  addThroughputBenches(program);
  addScalingBenches(program);
  addComponentBenches(program);
  addOperationBenches(program);
  addReleaseBenches(program);
}

function addThroughputBenches(program: Command): void {
  const skews = ['spread', 'hot'] as const;
  addRoundOptions(program.command('order'))
    .description('orders per second, beside pgbench')
    .addOption(onlyOption(caseNames))
    .action(benchAction('order', benchOrders, orderReport));
  addRoundOptions(program.command('added-service'))
    .description('orders per second with examples/shipping, beside the default shop')
    .action(benchAction('added-service', benchAddedService, addedServiceTable));
  addTimeOptions(program.command('reads'))
    .description('cached reads of products with catalogues of several sizes, beside plain Nest')
    .addOption(onlyOption(readCaseNames))
    .action(benchAction('reads', benchReads, readTable));
  addRoundOptions(program.command('dbos'))
    .description('the saga beside the same order as a workflow of DBOS, which this command installs')
    .option('--processes <number>', 'processes of DBOS', wholeNumber(1, 4), 2)
    .option(
      '--pool-size <number>',
      'connections in each of the two pools of a DBOS process',
      wholeNumber(2, 32),
      10,
    )
    .action(benchAction('dbos', benchDbos, dbosTable));
  addRoundOptions(program.command('commit'))
    .description(
      'orders per second of each commit protocol, and what each order costs in messages and flushes',
    )
    .addOption(onlyOption(commitCases))
    .option('--skew <list>', 'products at random (spread), or all the same (hot)', listOf(skews), [...skews])
    .action(benchAction('commit', benchCommits, commitReport));
}

function onlyOption(names: readonly string[]): Option {
  return new Option('--only <list>', `which of ${names.join(', ')}`).argParser(listOf(names)).default(names);
}

interface ScalingOptions extends Omit<ScalingPlan, 'cores'> {
  readonly millicores: number;
}

function addScalingBenches(program: Command): void {
  const scaleOut = ({ runs, seconds, warmUpSeconds, millicores }: ScalingOptions, progress: Progress) =>
    benchScaleOut({ runs, seconds, warmUpSeconds, cores: millicores / 1_000 }, progress);
  program
    .command('scale-out')
    .description(
      'orders with four instances of each service beside one, limited by PostgreSQL or the services',
    )
    .option('--runs <number>', 'repetitions of each measurement', wholeNumber(1, 10), 5)
    // A full instance confirms up to 128 orders at once, so a shorter measurement would count only two or three batches.
    .option('--seconds <number>', 'duration of a measurement', wholeNumber(1, 60), 10)
    .option('--warm-up-seconds <number>', 'warm-up of a service, without the quotas', wholeNumber(1, 40), 10)
    .option('--millicores <number>', 'CPU of each machine', wholeNumber(50, 8_000), 150)
    .action(benchAction('scale-out', scaleOut, scaleOutTable));
  program
    .command('step')
    .description('throughput before and after one migration step, beside the recorded ratio')
    .addArgument(new Argument('<name>', 'the comparison').choices(comparisonNames))
    .option('--runs <number>', 'alternations of the two shops', wholeNumber(3, 30), 19)
    .option('--seconds <number>', 'duration of a measurement', wholeNumber(1, 10), 2)
    .action((name: ComparisonName, options: Omit<StepPlan, 'name'>) =>
      benchAction(`step-${name}`, benchStep, stepReport)({ ...options, name }),
    );
}

function addComponentBenches(program: Command): void {
  program
    .command('load')
    .description('the load tester itself: its highest rate beside that of wrk, and how well it keeps a rate')
    .option('--rounds <number>', 'how often each is measured', wholeNumber(1, 100), 3)
    .option('--seconds <number>', 'how long each time', wholeDuration(1, 120), 8)
    .option(
      '--rates <numbers...>',
      'requests per second of the open loop',
      (text: string, former?: readonly number[]) => [...(former ?? []), wholeNumber(1, 100_000)(text)],
    )
    .action(
      benchAction('load', benchLoadTester, (result) => [loadTesterTable(result), scheduleTable(result)]),
    );
  addTimeOptions(program.command('transport'))
    .description('the same orders, and single calls, over REST, gRPC and the RPC')
    .action(benchAction('transport', benchTransports, transportReport));
  program
    .command('cache')
    .description("the cache's Nest module beside @nestjs/cache-manager, which this command installs")
    .option('--rounds <number>', 'rounds of each measurement; the caches alternate', wholeNumber(1, 10), 3)
    .option('--seconds <number>', 'length of a measurement', wholeDuration(1, 5), 3)
    .action(benchAction('cache', benchCache, cacheTable));
  program
    .command('store')
    .description("the replicated store beside Debian's etcd (packages etcd-server and etcd-client)")
    .option('--rounds <number>', 'rounds of each measurement; the two alternate', wholeNumber(1, 50), 5)
    .option('--seconds <number>', 'length of a round', wholeDuration(1, 60), 2)
    .action(benchAction('store', benchStore, storeTable));
  program
    .command('failover')
    .description("the write gap after a killed primary: the shop's own failover beside Patroni")
    .option('--rounds <number>', 'kills in each case', wholeNumber(1, 20), 3)
    .action(benchAction('failover', benchFailover, failoverTable));
}

function addOperationBenches(program: Command): void {
  program
    .command('verify')
    .description('the check of the invariants on a month of orders, of which none, some and all are damaged')
    .option('--orders <number>', 'past orders', wholeNumber(1, 10_000_000), 1_000_000)
    .option('--days <number>', 'days over which they are spread', wholeNumber(1, 3_650), 30)
    .option('--stage <number>', 'stage of the shop', wholeNumber(1, 10), 10)
    .action(benchAction('verify', benchVerify, verifyTable));
  program
    .command('evolve')
    .description(
      'the way from stage 4 to stage 10 under load, and the pause of a split with many past orders',
    )
    .option('--runs <number>', 'runs from stage 4 to stage 10', wholeNumber(0, 10), 3)
    .option(
      '--orders <numbers>',
      'past orders of each run from stage 7 to stage 8',
      (text) => text.split(',').map(wholeNumber(0, 10_000_000)),
      [100_000, 1_000_000],
    )
    .action(benchAction('evolve', benchEvolve, evolveTable));
  program
    .command('idle')
    .description('CPU time of a shop without requests, and its memory before and after heavy load')
    .option('--seconds <number>', 'length of the measurement in seconds', wholeDuration(1, 600), 30)
    .option('--warm-up <seconds>', 'time between the start and the measurement', wholeDuration(1, 600), 90)
    .option('--load <seconds>', 'duration of the heavy load', wholeDuration(1, 600), 40)
    .option('--rounds <number>', 'shops that are measured one after the other', wholeNumber(1, 20), 3)
    .action(benchAction('measured/idle', benchIdle, ({ measured }) => measured));
}

function addReleaseBenches(program: Command): void {
  const addBench = (name: string, rounds: number): Command =>
    program
      .command(name)
      .option('--rounds <number>', 'measurements of each version', wholeNumber(1, 20), rounds);
  addBench('first-start', 3)
    .description(
      'the first `npm start` of the last commit, beside the last release; needs root on Debian or Ubuntu',
    )
    .action(benchAction('first-start', benchFirstStart, firstStartTable));
  addBench('everyday', 3)
    .description(
      'the start on existing data, the idle shop and the everyday commands, beside the last release',
    )
    .option('--against <folder>', 'a built checkout that takes the place of the last release')
    .option('--warm-up <seconds>', 'time between the start and the measurement', wholeDuration(1, 600), 30)
    .option('--seconds <number>', 'length of the measurement of CPU time', wholeDuration(1, 600), 10)
    .action(benchAction('everyday', benchEveryday, everydayTable));
  addBench('reload', 3)
    .description('a saved line in account under `npm run dev`, beside the last release')
    .option('--stage <number>', 'stage of the shop', wholeNumber(1, 10), 10)
    .action(benchAction('reload', benchReload, reloadTable));
}
