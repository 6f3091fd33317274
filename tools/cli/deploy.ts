import { join, resolve } from 'node:path';
import { Command, InvalidArgumentError, Option } from 'commander';
import { findOverlay } from '#launcher/plan/topology.js';
import { chartFolder } from '#launcher/repository.js';
import { deployShop } from '#deploy/deploy-shop.js';
import { defaultCluster, type DeployOptions } from '#deploy/options.js';
import { wholeNumber } from './options.js';
import { addValuesOptions } from './values-options.js';
import { refuseOptionsOfNpm } from './options-of-npm.js';

/** The command line of `npm run deploy`. */
export async function main(args: readonly string[]): Promise<void> {
  await deployShop(readOptions(args), args);
}

/** Exits with 2 for wrong usage. In the result, `values` has absolute paths, and begins with the file of the stage. */
function readOptions(args: readonly string[]): DeployOptions {
  const action = (name: string, description: string): Option =>
    new Option(`--${name} <service>`, description)
      .argParser(readName)
      .conflicts(['stage', 'canary', 'promote', 'rollback'].filter((other) => other !== name));
  const command = new Command('npm run deploy --')
    .description(
      'Builds the working tree, and installs or upgrades the shop on kind or minikube. Data and values stay.',
    )
    .option('--minikube', 'use minikube instead of kind')
    .option(
      '--cluster <name>',
      'kind cluster or minikube profile; created if necessary',
      readName,
      defaultCluster,
    )
    .option(
      '--stage <number>',
      'stage of the architecture (default: the installed stage, or 10)',
      wholeNumber(1, 10),
    )
    .addOption(
      new Option('--small', 'install the small shop, for a Docker with 2 GiB of memory').conflicts('stage'),
    );
  addValuesOptions(command, 'the installed shop')
    .addOption(action('canary', 'release the working tree only as the canary of this service'))
    .addOption(action('promote', "give all instances of this service its canary's version"))
    .addOption(action('rollback', 'remove the canary; without a canary, undo the last promotion'))
    .addOption(
      new Option('--watch', 'deploy again after each save, until Ctrl-C').conflicts([
        'promote',
        'rollback',
        'dryRun',
      ]),
    )
    .addOption(
      new Option(
        '--delete-data',
        'delete the shop with its data and values, and install a new shop',
      ).conflicts(['canary', 'promote', 'rollback', 'watch']),
    )
    .option('--dry-run', 'print the commands, and change nothing')
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2));
  refuseOptionsOfNpm(command, 'deploy');
  const options = command.parse(args, { from: 'user' }).opts<DeployOptions>();
  const ofStage =
    options.stage === undefined ? [] : [findOverlay(join(chartFolder, 'stages'), options.stage)];
  if (options.small) ofStage.push(join(chartFolder, 'ci/minimal-values.yaml'));
  // npm runs a script in the folder of the clone. INIT_CWD is the user's folder.
  const files = (options.values ?? []).map((file) => resolve(process.env['INIT_CWD'] ?? '', file));
  return { ...options, values: [...ofStage, ...files] };
}

function readName(text: string): string {
  if (/^[a-z0-9][a-z0-9.-]*$/i.test(text)) return text;
  throw new InvalidArgumentError('A name has only letters, digits, dots and hyphens.');
}
