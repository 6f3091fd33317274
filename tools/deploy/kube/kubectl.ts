import { execFile } from 'node:child_process';
import type { z } from 'zod';
import { errorCode } from '#client/error-code.js';
import { Failure } from '#client/failure.js';
import { explainKubectlError } from './kubectl-errors.js';

/** A cluster may respond slowly, but not for so long. A command that waits has its own limit. */
const timeoutMs = 30_000;
const maxOutputBytes = 64 * 1024 * 1024;

/** Runs kubectl with the context of the user, in one namespace. */
export class Kubectl {
  /**
   * @param namespace by default the one of the context
   * @param context by default the one that is current at each call
   */
  constructor(
    readonly namespace: string | undefined,
    private readonly context?: string,
  ) {}

  /** Returns undefined if no context is selected, as inside a pod. */
  static async currentContext(): Promise<string | undefined> {
    const output = await new Kubectl(undefined).run(['config', 'current-context']).catch(() => '');
    return output.trim() || undefined;
  }

  /** The arguments after `kubectl`, with the context and the namespace. */
  arguments(args: readonly string[]): string[] {
    const [verb = '', ...rest] = args;
    const context = this.context === undefined ? [] : [`--context=${this.context}`];
    const namespace = this.namespace === undefined ? [] : ['--namespace', this.namespace];
    return [verb, ...context, ...namespace, ...rest];
  }

  /** @param input for `--filename -` @throws Failure with the message of kubectl */
  run(args: readonly string[], limitMs = timeoutMs, input?: string): Promise<string> {
    return new Promise((resolve, reject) => {
      const options = { timeout: limitMs, maxBuffer: maxOutputBytes };
      const { stdin } = execFile('kubectl', this.arguments(args), options, (error, stdout, stderr) => {
        if (error === null) resolve(stdout);
        else reject(failureOf(error, args[0] ?? '', stderr, limitMs, this.namespace));
      });
      // The callback reports a kubectl that has ended early.
      stdin?.on('error', () => undefined).end(input);
    });
  }

  async read<Schema extends z.ZodType>(
    schema: Schema,
    ...args: readonly string[]
  ): Promise<z.output<Schema>> {
    return schema.parse(JSON.parse(await this.run(['get', ...args, '--output', 'json'])));
  }
}

function failureOf(error: Error, verb: string, stderr: string, limitMs: number, namespace?: string): Failure {
  if (errorCode(error) === 'ENOENT')
    return new Failure(
      'kubectl is missing. Install it, and select your cluster: kubectl config use-context NAME.',
    );
  const { killed = false } = error as { killed?: boolean };
  const reason = killed ? `the cluster has not responded for ${limitMs / 1_000} s` : stderr.trim();
  return new Failure(
    `\`kubectl ${verb}\` failed: ${explainKubectlError(reason, namespace) || error.message}`,
    { cause: error },
  );
}
