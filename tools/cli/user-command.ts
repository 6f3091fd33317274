import { spawn } from 'node:child_process';
import { delimiter, resolve } from 'node:path';
import { findProgram } from '#bootstrap/install/find-program.mjs';
import { shellWord } from '#bootstrap/shared/shell-word.mjs';
import { Failure } from '#client/failure.js';
import { waitFor } from '#client/wait-for.js';
import type { CommandEnd } from '#contract/console/experiment.js';
import type { UserCommand } from '#experiments/trial/set-up.js';
import type { Cleanup } from '#shop-access/cleanup.js';
import { Release } from '#kube/release.js';
import { userEnvironment } from '#launcher/postgres/client-variables.js';
import { maskSecrets } from './mask-secrets.js';
import { openHost } from './open-host.js';
import type { ShopOptions } from './options.js';

/** After Ctrl-C, the user's command gets SIGTERM. If it is still running after this time, it gets SIGKILL. */
const graceMs = 10_000;

/**
 * Prepares the command of `tristate run FILE -- COMMAND`.
 *
 * @param output receives the command's standard output, and a line before and after it
 * @throws Failure if the program does not exist
 */
export function newUserCommand(
  [program = '', ...args]: readonly string[],
  options: ShopOptions,
  output: NodeJS.WriteStream,
  cleanup: Cleanup,
): UserCommand {
  requireProgram(program, args);
  const line = maskSecrets([program, ...args])
    .map(shellWord)
    .join(' ');
  return {
    line,
    run: async () => {
      output.write(`\n$ ${line}\n`);
      const end = await runProgram(program, args, output, cleanup);
      const unfinished = end.exitCode === 0 ? await awaitRollouts(options.release, output) : undefined;
      const sign = end.exitCode === 0 && unfinished === undefined ? '✓' : '✗';
      output.write(`\n${sign} the command has ended; the load continues until there is a verdict\n`);
      return { ...end, ...(unfinished !== undefined && { unfinished }) };
    },
    reopenHost: async () => {
      const { release } = options;
      // Look up the Helm release again: the user's command may have reinstalled it, which changes the admin token.
      return openHost(
        { ...options, ...(release && { release: await Release.find(release.address) }) },
        cleanup,
      );
    },
  };
}

/**
 * A command such as `kubectl set image` ends before the new pods serve, and the verdict would be about the former pods.
 * @returns why a rollout is not known to have ended, or undefined
 */
async function awaitRollouts(
  release: Release | undefined,
  output: NodeJS.WriteStream,
): Promise<string | undefined> {
  try {
    await release?.awaitRollouts((workload) => output.write(`… the rollout of ${workload}\n`));
    return undefined;
  } catch (error) {
    if (error instanceof Failure) return error.message;
    throw error;
  }
}

/** Throws if `program` is not an executable, so that a mistyped command fails before the load starts. */
function requireProgram(program: string, args: readonly string[]): void {
  const isPath = program.includes('/');
  const folders = isPath ? ['/'] : (process.env['PATH'] ?? '').split(delimiter);
  if (program !== '' && findProgram(isPath ? resolve(program) : program, folders) !== undefined) return;
  // The message also goes into the reports. A single word with blanks is masked like the script of `sh -c`.
  const [, name = '', ...rest] = maskSecrets([args.length === 0 ? '-c' : '', program, ...args]);
  const advice =
    /^\w+=/.test(program) && args.length > 0
      ? ['env', name, ...rest]
      : ['sh', '-c', [name, ...rest.map(shellWord)].join(' ')];
  const isOnlyVariable = /^\w+=\S*$/.test(program) && args.length === 0;
  const hint =
    /[\s|&;<>=]/.test(program) && !isOnlyVariable
      ? ` The command runs without a shell. For pipes and variables, write: -- ${advice.map(shellWord).join(' ')}`
      : '';
  throw new Failure(`Cannot run "${name}": no executable program has this name.${hint}`);
}

/**
 * The program gets a process group of its own, so that an interrupt ends its children too. Without an interrupt,
 * children that outlive the program keep running, as in a shell: the command may have started the shop.
 */
function runProgram(
  program: string,
  args: readonly string[],
  output: NodeJS.WriteStream,
  cleanup: Cleanup,
): Promise<CommandEnd> {
  // After an interrupt the promise stays pending, so that the experiment does not go on during its cleanup.
  return new Promise((end) => {
    if (cleanup.isInterrupted) return;
    const child = spawn(program, args, {
      stdio: ['inherit', output, 'inherit'],
      detached: true,
      env: userEnvironment(),
    });
    let killed: Promise<void> | undefined;
    cleanup.interruption.addEventListener('abort', () => void (killed = killGroup(child.pid)));
    cleanup.defer(() => killed);
    child.once('error', ({ message }) => {
      process.stderr.write(`${message}\n`);
      // A shell reports this exit code for a program that it cannot execute.
      end({ exitCode: 126, signal: null });
    });
    child.once('exit', (exitCode, signal) => {
      if (!cleanup.isInterrupted) end({ exitCode, signal });
    });
  });
}

async function killGroup(leader: number | undefined): Promise<void> {
  const signalGroup = (signal: NodeJS.Signals | 0): boolean => {
    try {
      return leader !== undefined && process.kill(-leader, signal);
    } catch {
      // No process of the group is left.
      return false;
    }
  };
  signalGroup('SIGTERM');
  await waitFor(() => !signalGroup(0), { timeoutMs: graceMs });
  signalGroup('SIGKILL');
}
