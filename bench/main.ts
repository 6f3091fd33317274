import { Command } from 'commander';
import { addCommitBench } from './commit/commit-command.js';
import { addConsoleBench } from './console/console-command.js';
import { addDataBench } from './data/data-command.js';
import { addDbosBench } from './dbos/dbos-command.js';
import { addEvolveBench } from './evolve/evolve-command.js';
import { addFailoverBench } from './failover/failover-command.js';
import { addIdleBench } from './idle/idle-command.js';
import { addLoadTesterBench } from './load-tester/load-tester-command.js';
import { addOrderBench } from './order/order-command.js';
import { addReleaseBench } from './release/release-command.js';
import { addOrderRateBench } from './release/order-rate-command.js';
import { addStartBench } from './release/start-command.js';
import { addScalingBenches } from './scaling/scaling-command.js';
import { addStoreBench } from './store/store-command.js';
import { addDocs } from './report/results-page.js';
import { addTransportBench } from './transport/transport-command.js';
import { addSoakBench } from './soak/soak-command.js';
import { addVerifyBench } from './verify/verify-command.js';
import { runProgram } from '../tests/run-program.js';

/** The benchmarks' command line. The exit code is 1 for a failure, 2 for wrong usage. */
export async function main(args: readonly string[]): Promise<void> {
  const program = new Command('npm run bench --')
    .description('Measures the shop on this machine, over the loopback interface only.')
    .showHelpAfterError('(add --help for what there is)')
    .exitOverride();
  addOrderBench(program);
  addDbosBench(program);
  addCommitBench(program);
  addDataBench(program);
  addScalingBenches(program);
  addLoadTesterBench(program);
  addConsoleBench(program);
  addTransportBench(program);
  addStoreBench(program);
  addFailoverBench(program);
  addVerifyBench(program);
  addEvolveBench(program);
  addSoakBench(program);
  addIdleBench(program);
  addReleaseBench(program);
  addStartBench(program);
  addOrderRateBench(program);
  addDocs(program);
  await runProgram(program, args);
}
