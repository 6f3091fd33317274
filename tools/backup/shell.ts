/** Runs PostgreSQL's programs and tar where a server's files are: on this machine, or in a container. */
import { spawn, type ChildProcessWithoutNullStreams, type SpawnOptions } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { createInterface } from 'node:readline';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';

import { Failure } from '#client/failure.js';

/** A program and its arguments. */
export type Words = readonly string[];

export interface ShellOptions {
  /** Names the place in messages, for example `postgres-1`. */
  readonly name: string;
  /** The words that lead into a container, such as `kubectl exec --stdin POD --`. */
  readonly prefix?: Words;
  /** True if the connection can lose the end of an output, and still report success. `kubectl exec` can. */
  readonly canLoseOutput?: boolean;
  readonly spawnOptions?: Pick<SpawnOptions, 'cwd' | 'env' | 'uid' | 'gid'>;
}

interface Started {
  readonly child: ChildProcessWithoutNullStreams;
  /** Rejects with the program's last lines of stderr, unless it exits with 0. */
  readonly ended: Promise<void>;
}

/** A program that answers each line of its input. It ends with this process, because its input closes. */
export interface Dialogue {
  /** Returns the lines of the answer, up to the line that `isLast` accepts. */
  ask(text: string, isLast?: (line: string) => boolean): Promise<string[]>;
  close(): Promise<void>;
}

const maxErrorLength = 1_500;

const maxTransfers = 3;

/**
 * The words that run a script of bash. The script gets `args` as `$1` and so on, so they need no quotes. Without `--norc`,
 * bash reads ~/.bashrc if its input is a socket, as the pipes of Node are.
 */
export function bash(script: string, ...args: Words): Words {
  return ['bash', '--norc', '-o', 'pipefail', '-ec', script, 'bash', ...args];
}

/**
 * Ends an output with a mark, which proves that the output is complete. `kubectl exec` loses the bytes that are in transit
 * when the program exits (kubernetes 60140). So filler follows the mark, and the script waits for the end of its input.
 */
const withEndMark = 'mark=$1; shift; "$@"; printf %s "$mark"; head -c 65536 /dev/zero; read -rt 10 || true';

class LostOutput extends Failure {}

/** Repeats a transfer whose end the connection has lost. */
export async function repeatIfCut<Result>(transfer: () => Promise<Result>): Promise<Result> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await transfer();
    } catch (error) {
      if (!(error instanceof LostOutput) || attempt === maxTransfers) throw error;
    }
  }
}

export class Shell {
  readonly name: string;

  constructor(private readonly options: ShellOptions) {
    this.name = options.name;
  }

  /** Returns the output. @throws Failure with the program's message */
  async run(words: Words, input: AsyncIterable<Buffer> | Iterable<string> = []): Promise<string> {
    const { child, ended, chunks } = this.startMarked(words, true);
    const [output, written, exit] = await Promise.allSettled([
      buffer(chunks),
      pipeline(input, child.stdin),
      ended,
    ]);
    // A program that fails also breaks its input, and an input that fails also makes the program fail.
    if (written.status === 'rejected' && written.reason instanceof Failure) throw written.reason;
    if (exit.status === 'rejected') throw exit.reason;
    if (output.status === 'rejected') throw output.reason;
    return output.value.toString().trim();
  }

  /** Yields an output of any size, and then throws a Failure if the program has failed. */
  async *stream(words: Words): AsyncGenerator<Buffer> {
    const { child, ended, chunks } = this.startMarked(words, false);
    try {
      yield* chunks;
      await ended;
    } finally {
      child.kill();
    }
  }

  talk(words: Words): Dialogue {
    const { child, ended } = this.start(words);
    const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    return {
      ask: async (text, isLast = () => true) => {
        child.stdin.write(`${text}\n`);
        const answer: string[] = [];
        for (let next = await lines.next(); next.done !== true; next = await lines.next()) {
          answer.push(next.value);
          if (isLast(next.value)) return answer;
        }
        await ended;
        throw new Failure(`${this.name}: the connection has ended.`);
      },
      close: async () => {
        child.stdin.end();
        await ended.catch(() => undefined);
      },
    };
  }

  /** Without `hasInput`, the input ends as soon as the program need not wait for that end. */
  private startMarked(words: Words, hasInput: boolean): Started & { chunks: AsyncIterable<Buffer> } {
    const { name, canLoseOutput = false } = this.options;
    const mark = randomUUID();
    const { child, ended } = this.start(canLoseOutput ? bash(withEndMark, mark, ...words) : words);
    async function* untilMark(): AsyncGenerator<Buffer> {
      let rest: Buffer | undefined = Buffer.alloc(0);
      for await (const chunk of child.stdout as AsyncIterable<Buffer>) {
        if (rest === undefined) continue;
        const bytes: Buffer = Buffer.concat([rest, chunk]);
        const markAt = bytes.indexOf(mark);
        const end = markAt >= 0 ? markAt : Math.max(0, bytes.length - mark.length);
        rest = markAt >= 0 ? undefined : bytes.subarray(end);
        if (markAt >= 0 && !hasInput) child.stdin.end();
        yield bytes.subarray(0, end);
      }
      await ended;
      if (rest !== undefined)
        throw new LostOutput(
          `The connection to ${name} has lost the end of an output. Run the command again.`,
        );
    }
    if (!canLoseOutput && !hasInput) child.stdin.end();
    return { child, ended, chunks: canLoseOutput ? untilMark() : child.stdout };
  }

  private start(words: Words): Started {
    const [program = '', ...args] = [...(this.options.prefix ?? []), ...words];
    const child = spawn(program, args, { ...this.options.spawnOptions, stdio: 'pipe' });
    let errors = '';
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      errors = (errors + text).slice(-maxErrorLength);
    });
    // `ended` reports a program that has stopped reading.
    child.stdin.on('error', () => undefined);
    const ended = new Promise<void>((resolve, reject) => {
      child.once('error', (cause) => reject(new Failure(`${program} cannot run: ${cause.message}`)));
      child.once('close', (code, signal) => {
        if (code === 0) resolve();
        else
          reject(new Failure(`${this.name}: ${errors.trim() || `a program ended with ${code ?? signal}`}`));
      });
    });
    ended.catch(() => undefined);
    return { child, ended };
  }
}
