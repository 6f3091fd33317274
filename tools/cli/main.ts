import { CommanderError, type Command } from 'commander';

import { Failure } from '#client/failure.js';
import { describeSystemError } from '#client/system-error.js';
import { UnreadableFile } from '#input/text-file.js';
import { ignorePostgresVariables } from '#launcher/postgres/client-variables.js';
import { newProgramWith, type AddCommand } from './program.js';
import { respellArguments } from './spelling.js';

/** The commands that people type most. Each loads alone, because loading all commands takes longer than its work. */
const quickCommands = new Map<string, () => Promise<AddCommand>>([
  // The launcher also keeps in memory all that it has loaded.
  ['up', async () => (await import('./commands/up.js')).addUp],
  ['down', async () => (await import('./commands/down.js')).addDown],
  ['status', async () => (await import('./commands/status.js')).addStatus],
  ['order', async () => (await import('./commands/order.js')).addOrder],
  ['transfer', async () => (await import('./commands/transfer.js')).addTransfer],
  ['verify', async () => (await import('./commands/verify.js')).addVerify],
  ['transaction', async () => (await import('./commands/transaction.js')).addTransaction],
  ['database', async () => (await import('./commands/database.js')).addDatabase],
  ['members', async () => (await import('./commands/members.js')).addMembers],
  ['process', async () => (await import('./commands/process.js')).addProcess],
  ['fault', async () => (await import('./commands/fault.js')).addFault],
  ['settings', async () => (await import('./commands/settings.js')).addSettings],
  ['balance show', async () => (await import('./commands/balance.js')).addBalance],
  ['balance set', async () => (await import('./commands/balance.js')).addBalance],
]);

/** The code cache calls this before it is written, so that it has the bytecode of all commands. */
export const loadAll = async (): Promise<Command> => (await import('./all-commands.js')).newProgram();

async function loadProgram([first = '', second]: readonly string[]): Promise<Command> {
  const load = quickCommands.get(first) ?? quickCommands.get(`${first} ${second}`);
  return load === undefined ? loadAll() : newProgramWith({ 'Commands:': [await load()] });
}

/** Runs a command line, `tristate` itself left out, and sets the exit code: 1 failure, 2 wrong usage. */
export async function main(args: readonly string[]): Promise<void> {
  for (const stream of [process.stdout, process.stderr]) stream.on('error', outliveReader);
  ignorePostgresVariables();
  try {
    const program = await loadProgram(args);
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
