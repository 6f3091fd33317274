import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Command, InvalidArgumentError, Option } from 'commander';
import { root } from '../../system/chart/tools.js';
import { stopWhenOrphaned } from '../containers/engine.js';
import { run } from '../containers/run.js';
import { Steps } from '../containers/steps.js';
import { runProgram } from '../../support/run-program.js';
import { ChartChecks } from './chart-checks.js';
import type { Check, Target, Tool } from './check.js';
import { enter, findObstacle, isInEngine, withClosedEngine } from './closed-engine.js';
import { checkDeployLoop } from './deploy-loop-check.js';
import { checkDeployStages } from './deploy-stages-check.js';
import { checkDeployUnderOrders } from './deploy-under-orders-check.js';
import {
  clusterName,
  createTwoWorkers,
  deleteCluster,
  provideImage,
  requireEmptyEngine,
} from './local-cluster.js';
import { describePods } from './pods.js';
import { createNamespace, removeNamespace } from './release.js';
import { followTutorial } from './tutorial-check.js';
import { checkUnkindDeploy } from './unkind-deploy-check.js';

const image = 'tristate:0.11.0';

interface Options {
  readonly context?: string;
  readonly disposable?: true;
  readonly minikube?: true;
  readonly repeat?: number;
  readonly list?: true;
  readonly keep?: true;
  readonly keepEngine?: true;
  readonly standIns?: true;
  readonly volumesInMemory?: true;
}

/** `npm run test:cluster`: the chart on a real cluster, under load. */
export async function main(args: readonly string[]): Promise<void> {
  const program = new Command('npm run test:cluster')
    .description('Installs the chart on kind, crashes, upgrades and drains it, and counts failed requests.')
    .argument(
      '[patterns...]',
      'run only the checks whose name matches, after the installation if they need it',
    )
    .option('--context <name>', `context of kubectl, whose nodes have the image ${image}`)
    .option('--disposable', 'the context is a kind cluster that the checks may pause, restart and deploy to')
    .addOption(new Option('--minikube', 'run the tutorial on minikube').conflicts(['context', 'keep']))
    .option(
      '--repeat <count>',
      'repeat the checks "calm: …", with medians, and "deploy under orders"',
      parseCount,
    )
    .option('--list', 'print the names of the checks that would run, and start nothing')
    .option('--keep', 'keep the new cluster until Ctrl-C, instead of any check')
    .addOption(
      new Option('--keep-engine', 'keep the Docker engine without a cluster until Ctrl-C').conflicts([
        'context',
        'keep',
      ]),
    )
    .option('--stand-ins', 'use stand-in images, and do not try to pull the official images')
    .addOption(
      new Option(
        '--volumes-in-memory',
        'for a slow disk; the volumes then count towards the 3 GiB of the tutorial, whose check may fail',
      ).conflicts('volumesOnDisk'),
    )
    .option('--volumes-on-disk', 'keep the volumes of the new cluster on disk, which is the default')
    .addHelpText(
      'after',
      `\nAll checks take about three hours on two cores. A pattern such as "layout" runs a part of them alone.
Without a context, it starts Docker in a network without a way out, creates a kind cluster with two workers there, and
removes both afterwards. This needs root on Debian, and installs what is missing from Debian and conda-forge.`,
    )
    .exitOverride()
    .action(async (patterns: string[], options: Options, command: Command) => {
      const target = findTarget(options, command);
      const checks = selectChecks(target, patterns, options, command);
      if (options.list) process.stdout.write(checks.map(([name]) => `${name}\n`).join(''));
      else if (options.context !== undefined) await testContext(options.context, target, checks, options);
      else if (!isInEngine) await repeatInEngine(args, options);
      else if (options.keepEngine) command.error('error: this command already runs in the engine');
      else await testNewClusters(target.tool ?? 'kind', checks, options);
    });
  await runProgram(program, args);
}

function parseCount(text: string): number {
  if (!/^[1-9]\d?$/.test(text)) throw new InvalidArgumentError('Use a whole number from 1 to 99.');
  return Number(text);
}

function findTarget({ context, disposable, minikube }: Options, command: Command): Target {
  if (minikube) return { tool: 'minikube', kindCluster: undefined };
  if (context === undefined) return { tool: 'kind', kindCluster: clusterName };
  const name = /^kind-(.+)/.exec(context)?.[1];
  if (disposable && name === undefined)
    command.error('error: --disposable needs a context of kind, such as kind-tristate');
  return { tool: undefined, kindCluster: disposable || isInEngine ? name : undefined };
}

function selectChecks(
  target: Target,
  patterns: string[],
  { minikube, repeat }: Options,
  command: Command,
): Check[] {
  const asUser = { installation: false, createsCluster: true } as const;
  const loop: Check = [
    'deploy loop: an edit arrives, also as a canary, and the orders return in a new cluster',
    () => checkDeployLoop(target),
    asUser,
  ];
  const underOrders: Check = [
    'deploy under orders: edits and a new image keep the shop selling',
    () => checkDeployUnderOrders(target, repeat ?? 1),
    asUser,
  ];
  const stages: Check = [
    'deploy stages: the customers reach stages 8 and 10, or the upgrade is refused',
    () => checkDeployStages(target),
    asUser,
  ];
  const unkind: Check = [
    'unkind deploy: late images, umask 077, Helm 3, and the deletion of the namespace',
    () => checkUnkindDeploy(target),
    asUser,
  ];
  const tutorial: Check = [
    "the developer's tutorial needs at most 3 GiB",
    () => followTutorial(target),
    asUser,
  ];
  const ofChart = new ChartChecks(target).all();
  const ofKind = [...ofChart, underOrders, stages, unkind, loop];
  const all = [...(minikube ? [] : ofKind), tutorial];
  const matches = patterns.flatMap((pattern) => findMatches(all, pattern, command));
  const chosen = patterns.length === 0 ? [...all] : matches;
  if (chosen.some(([, , needs]) => needs?.installation !== false)) chosen.push(ofChart[0]);
  if (
    repeat !== undefined &&
    !chosen.includes(underOrders) &&
    !chosen.some(([, , needs]) => needs?.isRepeatable)
  )
    command.error(
      'error: --repeat applies to the checks "calm: …" and "deploy under orders", and none of them is selected',
    );
  return all
    .filter((check) => chosen.includes(check))
    .flatMap((check) => Array.from({ length: check[2]?.isRepeatable ? (repeat ?? 1) : 1 }, () => check));
}

function findMatches(checks: readonly Check[], pattern: string, command: Command): Check[] {
  let expression: RegExp;
  try {
    expression = new RegExp(pattern, 'i');
  } catch {
    command.error(`error: "${pattern}" is not a regular expression`);
  }
  const matches = checks.filter(([name]) => expression.test(name));
  if (matches.length > 0) return matches;
  command.error(
    `error: no check matches "${pattern}". The checks are:${checks.map(([name]) => `\n  ${name}`).join('')}`,
  );
}

/** Starts the engine, and runs this command again inside its network, from where the nodes can be reached. */
async function repeatInEngine(
  args: readonly string[],
  { keep, keepEngine, standIns }: Options,
): Promise<void> {
  const obstacle = findObstacle();
  if (obstacle !== undefined) {
    process.stdout.write(`The cluster is not tested: ${obstacle}.\n`);
    return;
  }
  await withClosedEngine(standIns === true, async () => {
    if (!keepEngine) {
      const inner = spawn(enter, [process.execPath, 'bootstrap/scripts/test-cluster.mjs', ...args], {
        cwd: root,
        stdio: 'inherit',
      });
      await once(inner, 'exit');
      process.exitCode = inner.exitCode ?? 1;
      if (!keep || inner.exitCode !== 0) return;
    }
    await keepUntilSignal(keep ? `cluster kind-${clusterName}` : 'engine', `${enter} COMMAND`);
  });
}

/** Only one cluster runs at a time. */
async function testNewClusters(
  tool: Tool,
  checks: readonly Check[],
  { keep, volumesInMemory }: Options,
): Promise<void> {
  await requireEmptyEngine();
  // engine/bin/docker reads it.
  if (volumesInMemory) process.env['CLUSTER_TEST_VOLUMES_IN_MEMORY'] = 'true';
  const steps = new Steps();
  const onTwoWorkers = checks.filter(([, , needs]) => !needs?.createsCluster);
  if (keep || onTwoWorkers.length > 0) {
    await steps.run('kind creates a cluster with two workers', createTwoWorkers);
    if (!steps.hasFailed)
      await steps.run('the workers get the image', () => provideImage(clusterName, image));
    if (keep && !steps.hasFailed) return;
    if (!steps.hasFailed) await runInNamespace(steps, onTwoWorkers);
    await deleteCluster(tool);
  }
  for (const check of checks.filter(([, , needs]) => needs?.createsCluster && !keep)) {
    await runAsUser(steps, check);
    await deleteCluster(tool);
  }
  steps.printCount();
}

/** All programs use the context, whichever one kubectl has at present. */
async function testContext(
  context: string,
  target: Target,
  checks: readonly Check[],
  { keep }: Options,
): Promise<void> {
  const config = run('kubectl', ['config', 'view', '--raw', '--flatten', '--minify', '--context', context]);
  const folder = mkdtempSync(path.join(tmpdir(), 'tristate-context-'));
  const watcher = stopWhenOrphaned('rm', '-rf', folder);
  try {
    const file = path.join(folder, 'kubeconfig');
    writeFileSync(file, config, { mode: 0o600 });
    process.env['KUBECONFIG'] = file;
    if (keep) return await keepUntilSignal('cluster', `export KUBECONFIG=${file}`);
    const steps = new Steps();
    const inNamespace = checks.filter(([, , needs]) => !needs?.createsCluster);
    if (inNamespace.length > 0) {
      // The code may have changed since `--keep` loaded the image.
      if (isInEngine && target.kindCluster !== undefined) await provideImage(target.kindCluster, image);
      await runInNamespace(steps, inNamespace);
      await removeNamespace();
    }
    for (const check of checks.filter(([, , needs]) => needs?.createsCluster)) await runAsUser(steps, check);
    steps.printCount();
  } finally {
    watcher.kill('SIGKILL');
    rmSync(folder, { recursive: true });
  }
}

async function runInNamespace(steps: Steps, checks: readonly Check[]): Promise<void> {
  steps.containers = { logs: () => describePods().catch(String) };
  await createNamespace();
  for (const [name, check] of checks) await steps.run(name, check);
}

/** Runs a check whose shop is in the namespace of `npm run deploy`. */
async function runAsUser(steps: Steps, [name, check]: Check): Promise<void> {
  steps.containers = { logs: () => describePods('shop').catch(String) };
  await steps.run(name, check);
}

async function keepUntilSignal(what: string, usage: string): Promise<void> {
  process.stdout.write(`The ${what} runs until Ctrl-C. Use it in another terminal:\n\n${usage}\n`);
  // A signal alone does not keep the process alive.
  const timer = setInterval(() => undefined, 60_000);
  await Promise.race(['SIGINT', 'SIGTERM'].map((signal) => once(process, signal)));
  clearInterval(timer);
}
