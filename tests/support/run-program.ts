import { CommanderError, type Command } from 'commander';
import { acceptAnySpelling } from '#cli/spelling.js';
import { Failure } from '#client/failure.js';
import { ignorePostgresVariables } from '#launcher/postgres/client-variables.js';

/** Runs a command line of the tests. The exit code is 1 for a failure, 2 for wrong usage. */
export async function runProgram(program: Command, args: readonly string[]): Promise<void> {
  ignorePostgresVariables();
  acceptAnySpelling(program);
  try {
    await program.parseAsync(args, { from: 'user' });
  } catch (error) {
    if (error instanceof CommanderError) {
      process.exitCode = error.exitCode === 0 ? 0 : 2;
      return;
    }
    const text =
      error instanceof Failure ? `\n${error.message}` : error instanceof Error ? error.stack : String(error);
    process.stderr.write(`${text}\n`);
    process.exitCode = 1;
  }
}
