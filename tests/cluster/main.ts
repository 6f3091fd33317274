import { once } from 'node:events';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Command, Option } from 'commander';
import { engineFolder } from '../containers/engine.js';
import { run } from '../containers/run.js';
import { Steps } from '../containers/steps.js';
import { runProgram } from '../run-program.js';
import { ChartChecks } from './chart-checks.js';
import { startCluster, type Cluster } from './own-cluster.js';

/** `npm run test:cluster`: the chart on a real cluster, under load. */
export async function main(args: readonly string[]): Promise<void> {
  const program = new Command('npm run test:cluster')
    .description(
      'Installs the chart on Kubernetes, crashes, upgrades and drains it, and counts failed requests.',
    )
    .argument('[pattern]', 'run only the checks whose name matches, after the installation if they need it')
    .option('--context <name>', 'context of kubectl, whose nodes have the image tristate:0.5.0')
    .option('--list', 'print the names of the checks that would run, and start nothing')
    .option('--keep', 'keep the new cluster until Ctrl-C, instead of any check')
    .addOption(
      new Option(
        '--volumes-in-memory',
        'for a slow disk; the volumes then count towards the 3 GiB of the tutorial, whose check may fail',
      ).conflicts('volumesOnDisk'),
    )
    .option('--volumes-on-disk', 'keep the volumes of the new cluster on disk, which is the default')
    .addHelpText(
      'after',
      `\nAll checks take 40 to 80 minutes on two cores. A pattern such as "layout" runs a part of them alone.
Without a context, it starts a cluster of two nodes, and removes it afterwards. This needs root on Debian, and
installs what is missing from Debian and conda-forge.`,
    )
    .exitOverride()
    .action(testCluster);
  await runProgram(program, args);
}

interface Options {
  readonly context?: string;
  readonly keep?: boolean;
  readonly list?: boolean;
  readonly volumesInMemory?: boolean;
}

async function testCluster(
  pattern = '',
  { context, keep = false, list = false, volumesInMemory }: Options,
): Promise<void> {
  const checks = new ChartChecks(context === undefined);
  const [install, ...others] = checks.all();
  const chosen = others.filter(([name]) => new RegExp(pattern, 'i').test(name));
  const needsInstallation =
    chosen.length === 0 || chosen.some(([, , needs]) => needs?.installation !== false);
  const selected = needsInstallation ? [install, ...chosen] : chosen;
  if (list) {
    process.stdout.write(selected.map(([name]) => `${name}\n`).join(''));
    return;
  }
  const folder = path.join(engineFolder, context === undefined ? 'cluster' : 'context');
  // A killed run has left its files.
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  if (volumesInMemory === true) writeFileSync(path.join(folder, 'volumes-in-memory'), '');
  const releases = keep ? [] : chosen.flatMap(([, , needs]) => needs?.release ?? []);
  const cluster =
    context === undefined ? await startCluster(folder, releases) : existingCluster(folder, context);
  try {
    if (typeof cluster === 'string') {
      process.stdout.write(`The cluster is not tested: ${cluster}.\n`);
      return;
    }
    Object.assign(process.env, cluster.environment);
    if (keep) {
      await keepUntilSignal(cluster);
      return;
    }
    const steps = new Steps();
    steps.containers = checks;
    await checks.createNamespace();
    for (const [name, check] of selected) await steps.run(name, check);
    await checks.remove();
    steps.printCount();
  } finally {
    if (typeof cluster !== 'string') await cluster.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

async function keepUntilSignal({ environment }: Cluster): Promise<void> {
  const variables = Object.entries(environment).map(([name, value]) => `export ${name}=${value}\n`);
  process.stdout.write(`The cluster runs until Ctrl-C. Use it in another terminal:\n\n${variables.join('')}`);
  // A signal alone does not keep the process alive.
  const timer = setInterval(() => undefined, 60_000);
  await Promise.race(['SIGINT', 'SIGTERM'].map((signal) => once(process, signal)));
  clearInterval(timer);
}

/** All programs use the context, whichever one kubectl has at present. */
function existingCluster(folder: string, context: string): Cluster {
  const file = path.join(folder, 'kubeconfig');
  const view = ['config', 'view', '--raw', '--flatten', '--minify', '--context', context];
  writeFileSync(file, run('kubectl', view), { mode: 0o600 });
  return { environment: { KUBECONFIG: file }, stop: () => Promise.resolve() };
}
