import { execFile } from 'node:child_process';
import { join, relative } from 'node:path';
import { promisify } from 'node:util';
import { newProgress } from '#bootstrap/shared/progress.mjs';
import { shellWord } from '#bootstrap/shared/shell-word.mjs';
import { Failure } from '#client/failure.js';
import { repositoryRoot } from '#launcher/repository.js';

/** A program and its arguments. */
export type Words = readonly string[];

const readTimeoutMs = 120_000;
const maxOutputBytes = 256 * 1024 * 1024;
const maxErrorLines = 60;

/** Runs the standard tools in the folder of the clone. */
export class Shell {
  readonly progress = newProgress();

  constructor(readonly isDryRun: boolean) {}

  /** Prints a command that changes something, and runs it unless this is a dry run. */
  async run(title: string, words: Words): Promise<void> {
    const printed = words
      .map((word) => (word === process.execPath ? 'node' : word))
      .map((word) => (word.startsWith(join(repositoryRoot, '/')) ? relative(repositoryRoot, word) : word))
      .map((word) => (/^[\w.,/=:-]+$/.test(word) ? word : shellWord(word)));
    this.progress.line(`$ ${printed.join(' ')}`);
    if (!this.isDryRun) await this.progress.step(title, (report) => execute(words, 0, report));
  }

  /** Returns the output of a command that changes nothing. */
  read(words: Words): Promise<string> {
    return execute(words, readTimeoutMs);
  }

  /** Like `read`, but returns undefined if the command fails. */
  tryRead(words: Words): Promise<string | undefined> {
    return this.read(words).catch(() => undefined);
  }

  async readJson<T>(words: Words): Promise<T> {
    return JSON.parse(await this.read([...words, '--output', 'json'])) as T;
  }

  /** Throws because a precondition is not met. A dry run prints the message, and goes on. */
  refuse(message: string): void {
    if (!this.isDryRun) throw new Failure(message);
    this.progress.line(`! ${message}`);
  }
}

export const linesOf = (text: string): string[] => text.split(/[\r\n]+/).filter((line) => line.trim() !== '');

/** @param timeoutMs 0 for no limit @param report receives the latest line of the output */
async function execute(
  [program = '', ...args]: Words,
  timeoutMs: number,
  report?: (line: string) => void,
): Promise<string> {
  const options = { cwd: repositoryRoot, timeout: timeoutMs, maxBuffer: maxOutputBytes };
  const running = promisify(execFile)(program, args, options);
  let output = '';
  running.child.stdin?.end();
  for (const stream of [running.child.stdout, running.child.stderr])
    stream?.on('data', (chunk: string) => {
      output += chunk;
      report?.(linesOf(chunk).at(-1)?.trim() ?? '');
    });
  try {
    return (await running).stdout;
  } catch (cause) {
    const end = running.child.killed ? 'did not respond in time' : 'failed';
    const reason = linesOf(output).slice(-maxErrorLines).join('\n') || String(cause);
    throw new Failure(`\`${program} ${args[0]}\` ${end}:\n${reason}`, { cause });
  }
}
