import path from 'node:path';
import { Command } from 'commander';
import { shellWord } from '#bootstrap/shared/shell-word.mjs';
import { Steps } from '../containers/steps.js';
import { runProgram } from '../../support/run-program.js';
import { CommandLineShop } from './command-line-shop.js';
import { FailoverChecks } from './failover-checks.js';
import { StandardEngines, stopAfter } from './standard-engines.js';

/** `npm run test:engines`: the shop on Patroni, Redis Sentinel and etcd, through their failovers. */
export async function main(args: readonly string[]): Promise<void> {
  const program = new Command('npm run test:engines')
    .description(
      'Starts Patroni, HAProxy, Redis Sentinel and etcd, and breaks each under orders and transfers.',
    )
    .argument('[pattern]', 'run only the checks whose name matches, after the start of the shop')
    .option('--keep', 'keep the engines until Ctrl-C for a shop of your own, instead of any check')
    .addHelpText('after', '\nIt takes about 8 minutes, and installs the programs that are missing.')
    .exitOverride()
    .action((pattern: string | undefined, { keep }: { keep?: true }) =>
      keep ? keepEngines() : check(pattern ?? ''),
    );
  await runProgram(program, args);
}

async function check(pattern: string): Promise<void> {
  const steps = new Steps();
  for (const hasTwoClusters of [false, true])
    if (!steps.hasFailed)
      await checkOn(new StandardEngines({ hasTwoClusters }), new RegExp(pattern, 'i'), steps);
  steps.printCount();
}

/** Starts the engines and a shop only if the pattern selects one of their checks. */
async function checkOn(engines: StandardEngines, pattern: RegExp, steps: Steps): Promise<void> {
  const shop = new CommandLineShop();
  const [start, ...others] = new FailoverChecks(engines, shop).all();
  const chosen = others.filter(([name]) => pattern.test(name));
  const selected = chosen.length > 0 || pattern.test(start[0]) ? [start, ...chosen] : [];
  let hasPassed = false;
  const runChecks = async (): Promise<void> => {
    if (selected.length > 0) await engines.start();
    for (const [name, work] of selected) {
      await steps.run(name, work);
      // A failed check leaves a broken engine.
      if (steps.hasFailed) break;
    }
    hasPassed = !steps.hasFailed;
  };
  await stopAfter(runChecks, async () => {
    try {
      await shop.remove(hasPassed ? undefined : path.join(engines.folder, 'shop'));
    } finally {
      await engines.stop({ keepsLogs: !hasPassed });
    }
    if (!hasPassed) process.stderr.write(`The logs are in ${engines.folder}\n`);
  });
}

async function keepEngines(): Promise<void> {
  const engines = new StandardEngines();
  const keep = async (): Promise<void> => {
    await engines.start();
    process.stdout.write(describeEngines(engines));
    await new Promise(() => setInterval(() => undefined, 60_000));
  };
  await stopAfter(keep, () => engines.stop());
}

function describeEngines({ patroni, redis, folder, upOptions, upVariables }: StandardEngines): string {
  const variables = Object.entries(upVariables).map(([name, value]) => `${name}=${shellWord(value)}`);
  const up = [
    ...variables,
    'npx tristate up',
    ...upOptions.map(shellWord),
    '--state',
    shellWord(path.join(folder, 'state')),
  ];
  const patronictl = `patronictl --config-file ${shellWord(patroni.members[0]?.configurationFile ?? '')}`;
  const crashes = patroni.members.map(
    ({ name, processes }) =>
      `  kill -9 ${processes.map(({ pid }) => pid).join(' ')}  # ${name}: Patroni and PostgreSQL`,
  );
  return `The engines run until Ctrl-C. Their logs are in ${folder}. In another terminal, start the shop:

  ${up.join(' ')}

Find the leaders, or make a switchover:

  ${patronictl} list
  ${patronictl} switchover --force
  redis-cli -p ${redis.sentinels[0]?.port} sentinel get-master-addr-by-name shop
  redis-cli -p ${redis.sentinels[0]?.port} sentinel failover shop

Crash a member. With only one left, commits wait for a replica:

${crashes.join('\n')}
`;
}
