import { Command, CommanderError, Option } from 'commander';

import { addAside } from './commands/aside.js';
import { addBackup } from './commands/backup.js';
import { addBalance } from './commands/balance.js';
import { addConsole } from './commands/console.js';
import { addDatabase } from './commands/database.js';
import { addDoctor } from './commands/doctor.js';
import { addDown } from './commands/down.js';
import { addEvolution } from './commands/evolution.js';
import { addEvolve } from './commands/evolve.js';
import { addFault } from './commands/fault.js';
import { addForward } from './commands/forward.js';
import { addLab } from './commands/lab.js';
import { addLoad } from './commands/load.js';
import { addMembers } from './commands/members.js';
import { addOrder } from './commands/order.js';
import { addProcess } from './commands/process.js';
import { addRelease } from './commands/release.js';
import { addMoveToVolumes, addRestore } from './commands/restore.js';
import { addRun } from './commands/run.js';
import { addSecrets } from './commands/secrets.js';
import { addSettings } from './commands/settings.js';
import { addStages } from './commands/stages.js';
import { addStatus } from './commands/status.js';
import { addStore } from './commands/store.js';
import { addTransaction } from './commands/transaction.js';
import { addTransfer } from './commands/transfer.js';
import { addUp } from './commands/up.js';
import { addVerify } from './commands/verify.js';
import { readVersion } from '#bootstrap/shared/folders.mjs';
import { Failure } from '#client/failure.js';
import { describeSystemError } from '#client/system-error.js';
import { UnreadableFile } from '#input/text-file.js';
import { ignorePostgresVariables } from '#launcher/postgres/client-variables.js';
import { openRelease } from './open-release.js';
import { kubeOption } from './options.js';
import { acceptAnySpelling, respellArguments } from './spelling.js';

/** Runs a command line, `tristate` itself left out, and sets the exit code: 1 failure, 2 wrong usage. */
export async function main(args: readonly string[]): Promise<void> {
  for (const stream of [process.stdout, process.stderr]) stream.on('error', outliveReader);
  ignorePostgresVariables();
  try {
    const program = newProgram();
    await program.parseAsync(respellArguments(program, args), { from: 'user' });
  } catch (error) {
    process.exitCode = report(error, ownArguments(args).includes('--json'));
  }
}

/** The words after `--` belong to the command that `tristate run` starts. */
function ownArguments(args: readonly string[]): readonly string[] {
  return args.includes('--') ? args.slice(0, args.indexOf('--')) : args;
}

/**
 * A reader such as `head` closes the output early. The command still does its job, and its exit code tells the result.
 * A lab has a further handler, which restores the shop and exits with the code of SIGPIPE.
 */
function outliveReader(error: NodeJS.ErrnoException): void {
  if (error.code !== 'EPIPE') throw error;
}

/** The only job of `--watch` is to print, and it has no end of its own. */
function endWatchWithReader(_program: Command, command: Command): void {
  if (command.optsWithGlobals()['watch'] === true) process.stdout.on('error', () => process.exit());
}

/** The commands, under their headings in `--help`. */
const commandGroups = {
  'Run the shop:': [addUp, addDown, addStatus, addConsole, addForward, addStages, addEvolve, addRelease],
  'Be a customer:': [addOrder, addTransfer],
  'Look inside:': [addVerify, addTransaction, addDatabase, addMembers, addStore],
  'Break and tune:': [addProcess, addFault, addSettings, addBalance],
  'Measure and compare:': [addLoad, addLab, addRun, addEvolution],
  'Keep the data:': [addBackup, addRestore, addAside, addMoveToVolumes],
  'Set up:': [addDoctor, addSecrets],
};

const firstSteps = `Start here:
  npx tristate up --detach       start the shop and its web console
  npx tristate order --explain   place an order, and draw its messages
  npx tristate lab               list the demonstrations
`;

const similarCommands = `
load only sends requests, lab shows a prepared topic, and run answers the question of an experiment file.
evolve takes your shop to a later stage, while evolution compares the stages in shops of its own.`;

export function newProgram(): Command {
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

function report(error: unknown, json: boolean): number {
  // Commander has printed its message already.
  if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 2;
  const ofSystem = describeSystemError(error);
  const message = ofSystem ?? (error instanceof Error ? error.message : String(error));
  if (json) process.stdout.write(`${JSON.stringify({ error: message })}\n`);
  else if (ofSystem !== undefined || error instanceof Failure || error instanceof UnreadableFile)
    process.stderr.write(`\n${message}\n`);
  else process.stderr.write(`${error instanceof Error ? (error.stack ?? message) : message}\n`);
  return 1;
}
