import { Command, Option } from 'commander';

import { readVersion } from '#bootstrap/shared/folders.mjs';
import { openRelease } from './open-release.js';
import { kubeOption } from './options.js';
import { acceptAnySpelling } from './spelling.js';

const firstSteps = `Start here:
  npx tristate up --detach       start the shop and its web console
  npx tristate order --explain   place an order, and draw its messages
  npx tristate lab               list the demonstrations
`;

const similarCommands = `
load only sends requests, lab shows a prepared topic, and run answers the question of an experiment file.
evolve takes your shop to a later stage, while evolution compares the stages in shops of its own.`;

export type AddCommand = (program: Command) => unknown;

/** @param commandGroups by their headings in `--help` */
export function newProgramWith(commandGroups: Readonly<Record<string, readonly AddCommand[]>>): Command {
  const program = new Command('tristate')
    .description('A shop that shows what every remote call can end in: success, failure, timeout.')
    .version(readVersion(), '-v, --version', 'print the version')
    .showHelpAfterError('(--help lists commands and options)')
    // `tristate lab` has options with the same names as those of each lab.
    .enablePositionalOptions()
    .addOption(
      new Option(
        kubeOption,
        'shop in Kubernetes, as RELEASE or NAMESPACE/RELEASE, for forward, backup, restore, aside and each command with --url; needs kubectl',
      ).env('TRISTATE_KUBE'),
    )
    .hook('preAction', refuseUnusedToken)
    .hook('preAction', endWatchWithReader)
    .hook('preAction', openRelease)
    .exitOverride();
  for (const [heading, commands] of Object.entries(commandGroups)) {
    program.commandsGroup(heading);
    for (const add of commands) add(program);
  }
  program.helpCommand(true).addHelpText('before', firstSteps).addHelpText('after', similarCommands);
  acceptAnySpelling(program);
  return program;
}

/** Without `--url`, the token comes from the state folder or from the cluster. */
function refuseUnusedToken(_program: Command, command: Command): void {
  const isTyped = [command, command.parent].some(
    (one) => one?.getOptionValueSource('adminTokenFile') === 'cli',
  );
  if (isTyped && command.optsWithGlobals()['url'] === undefined)
    command.error(
      'error: --admin-token-file needs --url; a shop on this machine or of --kube has its own token',
    );
}

/** The only job of `--watch` is to print, and it has no end of its own. */
function endWatchWithReader(_program: Command, command: Command): void {
  if (command.optsWithGlobals()['watch'] === true) process.stdout.on('error', () => process.exit());
}
