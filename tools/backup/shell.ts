/** Runs PostgreSQL's programs and tar where a server's files are: on this machine, or in a container. */
import { spawn, type ChildProcessWithoutNullStreams, type SpawnOptions } from 'node:child_process';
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

/** The words that run a script of bash. The script gets `args` as `$1` and so on, so they need no quotes. */
export function bash(script: string, ...args: Words): Words {
  return ['bash', '-o', 'pipefail', '-ec', script, 'bash', ...args];
}

export class Shell {
  readonly name: string;

  constructor(private readonly options: ShellOptions) {
    this.name = options.name;
  }

  /** Returns the output. @throws Failure with the program's message */
  async run(words: Words, input: AsyncIterable<Buffer> | Iterable<string> = []): Promise<string> {
    const { child, ended } = this.start(words);
    const [output, written, exit] = await Promise.allSettled([
      buffer(child.stdout),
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
    const { child, ended } = this.start(words);
    child.stdin.end();
    try {
      yield* child.stdout;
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
